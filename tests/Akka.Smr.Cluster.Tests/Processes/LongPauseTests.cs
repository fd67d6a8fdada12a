using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Tests a node that is paused for longer than every timeout.</summary>
[Collection(TestCollections.Timeouts)]
public sealed class LongPauseTests
{
    /// <summary>Longer than the 20 s after which a split brain resolver downs a node.</summary>
    private static readonly TimeSpan PauseDuration = TimeSpan.FromSeconds(40);

    [Fact]
    [Hazard("12")]
    [Trait("Category", "Long")]
    public async Task Leader_paused_for_40_seconds_rejoins_without_stale_reads()
    {
        await using var group = await StoreGroup.Start();
        await using var load = new Load([.. group.Nodes]);
        await load.AwaitProgress(100);
        var leader = await group.AwaitLeader(group.Nodes);
        var other = group.Nodes.First(node => node != leader);

        leader.Process.Pause();
        var pauseOver = Elapsed.After(PauseDuration);
        await StoreGroup.Execute(other, new { op = "put", key = "k", value = "w" });
        // Requests to the paused node block until the client's timeout, so throughput is lower.
        await load.AwaitProgress(20);
        await pauseOver;
        leader.Process.Resume();

        // Its first read after resuming must not be stale.
        Assert.Equal("w", await StoreGroup.Read(leader, "k"));
        await load.AwaitProgress(100);
        await group.AwaitLeader(group.Nodes);
        await StoreGroup.Execute(leader, new { op = "append", key = "k", value = "x" });
        Assert.Equal("wx", await StoreGroup.Read(other, "k"));
        await load.Verify();
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    [Fact]
    [Hazard("53a")]
    [Trait("Category", "Long")]
    public async Task Node_downed_by_the_resolver_exits_with_code_5_and_rejoins_after_a_restart()
    {
        using var config = new TemporaryFile("""
            akka.loglevel = INFO
            akka.smr.form-cluster-after = 1s
            akka.cluster {
              downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
              split-brain-resolver.stable-after = 5s
            }
            """);
        await using var group = await StoreGroup.Start("--config", config.Path);
        var paused = group["n3"];
        await Polling.Until("all are in the cluster", () => group.Nodes.All(node => node.Process.Output.Contains("up in the cluster")));
        paused.Process.Pause();
        await Polling.Until("the others have removed it", () => group.Nodes.SelectMany(node => node.Process.Output).Any(
            line => line.Contains("Leader is removing", StringComparison.Ordinal) && line.Contains(paused.Akka, StringComparison.Ordinal)));
        paused.Process.Resume();

        Assert.Equal(5, await paused.Process.WaitForExit(Polling.DefaultTimeout));
        group.StartNode(paused);
        await group.AwaitLeader(group.Nodes);
    }
}
