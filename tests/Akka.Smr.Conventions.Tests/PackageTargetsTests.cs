using Xunit;

namespace Akka.Smr.Conventions.Tests;

/// <summary>Tests the file that NuGet imports into every project that depends on the package <c>Akka.Smr</c>.</summary>
public sealed class PackageTargetsTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task ReadyToRun_skips_the_dependency_of_the_SQL_plugin_that_stalls_its_compiler()
    {
        string[] arguments =
            ["msbuild", Repository.PathOf("src/Akka.Smr/Akka.Smr.targets"), "-getItem:PublishReadyToRunExclude", "-nodeReuse:false"];

        var result = await new ProcessLauncher("dotnet", arguments) { IsShortRun = true }.Run();

        Assert.Contains("\"Identity\": \"LanguageExt.Core.dll\"", result.EnsureSuccess().Output, StringComparison.Ordinal);
    }
}
