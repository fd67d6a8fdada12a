using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Tests a node that is paused for longer than every timeout.</summary>
[Collection(Lanes.IdleProcesses)]
public sealed class LongSleepTests
{
    /// <summary>Longer than the 20 s after which a split brain resolver downs a node.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(40);

    [Fact]
    [Hazard("12")]
    public async Task Leader_sleeps_for_forty_seconds_under_load_and_follows()
    {
        await using var group = await StoreGroup.Start();
        await using var load = new Load([.. group.Nodes]);
        await load.Progress(100);
        var leader = await group.Agrees(group.Nodes);
        var other = group.Nodes.First(node => node != leader);

        await leader.Process.Pause();
        var awake = Elapsed.After(Long);
        await StoreGroup.Done(other, new { op = "put", key = "k", value = "w" });
        // Requests to the paused node block until the client's timeout, so throughput is lower.
        await load.Progress(20);
        await awake;
        await leader.Process.Resume();

        // Its first read after resuming must not be stale.
        Assert.Equal("w", await StoreGroup.Read(leader, "k"));
        await load.Progress(100);
        await group.Agrees(group.Nodes);
        await StoreGroup.Done(leader, new { op = "append", key = "k", value = "x" });
        Assert.Equal("wx", await StoreGroup.Read(other, "k"));
        await load.Judge();
        await StoreGroup.AreEqual([.. group.Nodes]);
    }

    [Fact]
    [Hazard("53a")]
    public async Task A_node_that_a_resolver_has_shut_out_ends_with_code_five_and_comes_back()
    {
        using var config = new TemporaryFile("""
            akka.smr.form-cluster-after = 1s
            akka.cluster {
              downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
              split-brain-resolver.stable-after = 5s
            }
            """);
        await using var group = await StoreGroup.Start("--config", config.Path);
        var sleeper = group["n3"];
        await Patience.Until("all are in the cluster", () => group.Nodes.All(node => node.Process.Said.Contains("up in the cluster")));
        await sleeper.Process.Pause();
        await Elapsed.After(Long);
        await sleeper.Process.Resume();

        Assert.Equal(5, await sleeper.Process.Ended(Patience.Long));
        group.StartNode(sleeper);
        await group.Agrees(group.Nodes);
    }
}
