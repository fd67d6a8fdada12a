using System.Diagnostics;
using Bank;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Deployments;

/// <summary>Checks that blocking all threads of the .NET thread pool causes no election.</summary>
[Collection(TestCollections.Timeouts)]
public sealed class BlockedPoolTests
{
    /// <summary>Long enough for the follow-up of a write to finish: its high-water mark is stored one second later.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(4);

    /// <summary>Several times the longest election timeout.</summary>
    private static readonly TimeSpan Observed = TimeSpan.FromSeconds(10);

    [Theory]
    [SoakData("group-in-hocon sqlite three-nodes", false)]
    [InlineData("group-in-hocon log three-nodes", true)]
    [Trait("Category", "Long")]
    public async Task Group_keeps_its_leader_and_serves_requests_while_all_thread_pools_are_blocked(string files, bool writes)
    {
        await using var nodes = new DeployedNodes(files);
        var client = nodes.Observe();
        using var launcher = new NodeProcessLauncher(nodes, files);
        await using var first = launcher.Start(0);
        await using var second = launcher.Start(1);
        await using var third = launcher.Start(2);
        await Polling.Until("a deposit is made", () => client.Execute<Balance>(new Deposit(5)), written => written.IsDone);
        await Read(client, SettleTime);
        var before = await client.Status();

        foreach (var process in new[] { first, second, third })
        {
            process.WriteLine("block");
            await Polling.Until("its pool is blocked", () => process.Output.Contains("blocked"));
        }

        await Read(client, Observed);
        if (writes)
        {
            var written = await client.Execute<Balance>(new Deposit(5));
            Assert.True(written.IsDone, written.Detail);
        }

        var after = await client.Status();
        Assert.Equal((before.Leader, before.Term), (after.Leader, after.Term));
    }

    /// <summary>Reads for the given time. Each reply proves that a majority has acknowledged one round of heartbeats.</summary>
    private static async Task Read(SmrClient client, TimeSpan time)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        for (var started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < time; await pace.WaitForNextTickAsync())
        {
            var read = await client.Query<Balance>(new GetBalance());
            Assert.True(read.Value?.Value >= 5, $"{read.Outcome}: {read.Detail}");
        }
    }
}
