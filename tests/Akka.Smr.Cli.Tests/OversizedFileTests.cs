using Akka.Smr.Byzantine;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Gives the tool a sparse file of 4 GiB, in a process whose heap has 256 MiB.</summary>
[Trait("Category", "Slow")]
public sealed class OversizedFileTests
{
    [LinuxFact]
    public Task Settings_are_refused() => AssertRefused("4,194,304", "serve", "--data", "d", "--config", "large");

    [LinuxFact]
    public Task Genesis_is_refused() => AssertRefused("67,108,864", "validators", "status", "large", "--key", "none");

    [LinuxFact]
    public Task Evidence_is_refused() => AssertRefused("65,536", "validators", "evidence", "none", "large");

    [Fact]
    public void Genesis_of_many_empty_objects_is_refused_before_it_is_parsed()
    {
        var json = $$"""{"amendments":[{{string.Join(',', Enumerable.Repeat("{}", 500_000))}}]}""";

        var refusal = Assert.Throws<InvalidDataException>(() => Genesis.Parse(json));

        Assert.Contains("limit of 500000", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task AssertRefused(string limit, params string[] arguments)
    {
        using var folder = new TemporaryFolder();
        await using (var file = File.Create(Path.Combine(folder.Path, "large")))
            file.SetLength(4L << 30);
        var ports = FreePorts.Take(3);
        var launcher = new ProcessLauncher("dotnet", [Tool.Built("src", "Akka.Smr.Cli"), .. arguments])
        {
            Folder = folder.Path,
            IsShortRun = true,
            Environment =
            {
                ["DOTNET_GCHeapHardLimit"] = $"{256 << 20:X}",
                ["SMR_PEER_PORT"] = $"{ports[0]}",
                ["SMR_HTTP_PORT"] = $"{ports[1]}",
                ["SMR_ETCD_PORT"] = $"{ports[2]}",
            },
        };

        var result = await launcher.Run(Polling.DefaultTimeout);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains($"exceeds the limit of {limit} characters", result.StandardError, StringComparison.Ordinal);
    }
}
