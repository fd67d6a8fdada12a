using System.Text.Json.Nodes;
using Xunit;

namespace Akka.Smr.Product.Simulation;

/// <summary>Runs the simulation as a program with the limits of <c>dotnet run app.cs</c>.</summary>
public sealed class RestrictedRuntimeTests
{
    private const string Plans = "1/1/actor/restore:1 2/1+1/transactions/split:2,promote:2 3/1/ledger/backup:3";

    [Fact]
    public async Task Product_needs_neither_dynamic_code_nor_the_default_reflection_of_System_Text_Json()
    {
        var program = typeof(Program).Assembly.Location;
        var settings = JsonNode.Parse(await File.ReadAllTextAsync(Path.ChangeExtension(program, "runtimeconfig.json")))!;
        var switches = settings["runtimeOptions"]!["configProperties"]!;
        switches["System.Runtime.CompilerServices.RuntimeFeature.IsDynamicCodeSupported"] = false;
        switches["System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault"] = false;
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "restricted.runtimeconfig.json");
        await File.WriteAllTextAsync(file, settings.ToJsonString());

        var result = await new ProcessLauncher("dotnet", "exec", "--runtimeconfig", file, program, "--plan", Plans) { IsShortRun = true }
            .Run(TimeSpan.FromHours(1));

        Assert.StartsWith("3 ", result.EnsureSuccess().StandardOutput, StringComparison.Ordinal);
    }
}
