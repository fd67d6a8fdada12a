using System.Net;
using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks that nodes of the previous release and current nodes work in one group.</summary>
[Collection(TestCollections.Processes)]
[Hazard(60)]
public sealed class RollingUpgradeTests
{
    private const int MaxAttempts = 5;

    /// <summary>A value that takes several chunks to send.</summary>
    private static readonly string Large = new('v', 700_000);

    /// <summary>
    /// The example's messages have their own serializer. This setting switches them to JSON, which most users' messages use.
    /// </summary>
    private const string AsJson = """akka.actor.serialization-bindings."KeyValue.Store.IStoreMessage, KeyValue" = json""";

    /// <summary>Only the nodes of the previous release have the hold.</summary>
    [Theory]
    [InlineData("off", ReleasedVersion.PreviousLevel)]
    [InlineData("1.4.0", 9)]
    [Trait("Category", "Long")]
    public async Task Rolling_upgrade_keeps_the_history_linearizable_and_raises_the_level_with_the_last_member(string hold, int firstLevel)
    {
        using var config = new TemporaryFile($"akka.smr-upgrade.hold-feature-level = {hold}");
        using var released = new ReleasedVersion();
        await using var group = new StoreGroup();
        await Start(group, released, ["n1", "n2", "n3"], "--config", config.Path);
        await AssertKeysWork(group);
        await using var load = new Load([.. group.Nodes]);
        await load.AwaitProgress(100);
        await AwaitLevel(group["n1"], firstLevel);

        await Upgrade(group["n1"], ReleasedVersion.PreviousLevel);
        await Upgrade(group["n2"], ReleasedVersion.PreviousLevel);
        await Upgrade(group["n3"], ReleasedVersion.CurrentLevel);

        await load.Verify();
        await AssertKeysWork(group);
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);

        async Task Upgrade(StoreNode node, int level)
        {
            await load.AwaitProgress(20);
            node.Process.Terminate();
            Assert.Equal(0, await node.Process.WaitForExit(Polling.DefaultTimeout));
            node.Program = StoreProcess.CurrentBuild;
            group.StartNode(node);

            // Each version leads the other for a while.
            foreach (var leader in group.Nodes.DistinctBy(static one => one.Program))
            {
                await group.MakeLeader(leader);
                await load.AwaitProgress(100);
            }

            await AwaitLevel(node, level);
            await load.WhilePaused(() => StoreGroup.AwaitEqualDigests([.. group.Nodes]));
        }
    }

    [Theory]
    [InlineData(AsJson)]
    [SoakData("")]
    [Trait("Category", "Long")]
    public async Task Mixed_version_group_supports_retries_leases_and_snapshot_transfer(string configuration)
    {
        using var config = new TemporaryFile(configuration);
        using var released = new ReleasedVersion();
        await using var group = new StoreGroup("--config", config.Path, "--snapshot-trailing", "0");
        await Start(group, released, ["n1", "n2"]);
        await using var load = new Load([.. group.Nodes]);
        await StoreGroup.Execute(group["n1"], new { op = "put", key = "large-1", value = Large });
        await StoreGroup.Execute(group["n3"], new { op = "put", key = "large-2", value = Large });

        // The leader's snapshot goes to a node of the other version.
        foreach (var (leader, lost) in new[] { (group["n1"], group["n3"]), (group["n3"], group["n2"]) })
        {
            await group.MakeLeader(leader);
            await AssertRetriesGetTheSameReply(group, leader.Name);
            await AssertLeaseReadsWork(group, leader);
            await RebuildFromSnapshot(group, lost, leader);
            await load.AwaitProgress(100);
            await load.WhilePaused(() => StoreGroup.AwaitEqualDigests([.. group.Nodes]));
        }

        await load.Verify();
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    private static async Task AwaitLevel(StoreNode node, int level) =>
        await Polling.Until($"{node.Name} is at level {level}", node.Status, status => status?.FeatureLevel == level);

    private static async Task AssertKeysWork(StoreGroup group)
    {
        foreach (var node in group.Nodes)
            Assert.Equal("1", (await Polling.Until("the key is accepted", () => IncrementWithKey(node, "1"), one => one.IsDone)).Result);
        (await IncrementWithKey(group["n1"], "2")).Expect(HttpStatusCode.UnprocessableEntity);
    }

    private static Task<StoreResponse> IncrementWithKey(StoreNode node, string value) =>
        node.CommandWithKey(new { op = "incr", key = "keyed", value }, "key-1");

    private static async Task Start(StoreGroup group, ReleasedVersion released, string[] old, params string[] options)
    {
        foreach (var node in group.Nodes)
        {
            node.Program = old.Contains(node.Name) ? released.Program : StoreProcess.CurrentBuild;
            group.StartNode(node, options);
        }

        await group.AwaitLeader(group.Nodes);
    }

    /// <summary>Wipes a node and adds it again, so that it installs the snapshot of the given leader.</summary>
    private static async Task RebuildFromSnapshot(StoreGroup group, StoreNode lost, StoreNode leader)
    {
        // On a busy machine another node may be elected meanwhile, and send its log or its own snapshot. That attempt proves nothing.
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            await group.MakeLeader(leader);
            await Polling.Until($"{leader.Name} takes a snapshot", () => leader.Post("/v1/admin/snapshot", "{}"), answer => answer.IsDone);
            await Polling.Until($"{leader.Name} truncates its log", leader.Status, status => status is { FirstLog: > 1 });
            await lost.Process.Kill();
            lost.Wipe();
            var before = await leader.Status();
            group.StartNode(lost);
            await group.RemoveAndAddAgain(lost, through: leader);
            if (before is not { Role: "Leader" } || (await leader.Status())?.Term != before.Term)
                continue;

            await Polling.Until($"{lost.Name} installs the snapshot", lost.Status, status => status is { SnapshotIndex: > 0 });
            return;
        }

        Assert.Fail($"{leader.Name} lost its leadership in each of {MaxAttempts} attempts to send its snapshot to {lost.Name}.");
    }

    /// <summary>Checks that a retry of every kind of command, including a failed one, gets the same reply on every node.</summary>
    private static async Task AssertRetriesGetTheSameReply(StoreGroup group, string session)
    {
        object[] commands =
        [
            new { op = "put", key = session, value = "word", session, seq = 1 },
            new { op = "append", key = session, value = "s", session, seq = 2 },
            new { op = "cas", key = session, expected = "words", value = "other", session, seq = 3 },
            new { op = "cas", key = session, expected = "words", value = "third", session, seq = 4 },
            new { op = "incr", key = session, session, seq = 5 },
            new { op = "get", key = session, session, seq = 6 },
            new { op = "delete", key = session, session, seq = 7 },
            new { op = "incr", key = session, value = "-5", session, seq = 8 },
        ];
        foreach (var command in commands)
        {
            var answers = new List<StoreResponse>();
            foreach (var node in group.Nodes)
                answers.Add(
                    await Polling.Until($"{node.Name} answers {command}", () => node.Command(command), answer =>
                        answer.Status is HttpStatusCode.OK or HttpStatusCode.BadRequest));
            Assert.All(answers, answer => Assert.Equal(answers[0], answer));
        }

        Assert.Equal("-5", await StoreGroup.Read(group["n2"], session));
    }

    private static async Task AssertLeaseReadsWork(StoreGroup group, StoreNode leader)
    {
        await Polling.Until("leases are agreed on", () =>
            leader.Post("/v1/admin/lease", """{"duration_ms":900,"max_drift_ms":100}"""), answer => answer.IsDone);
        foreach (var node in group.Nodes)
            Assert.Equal(
                "-5",
                (await Polling.Until($"{node.Name} reads under a lease", () => node.Get($"/v1/kv/{leader.Name}?read=lease"), answer =>
                    answer.IsDone)).Value);
        await Polling.Until("leases are given up", () => leader.Post("/v1/admin/lease", "{}"), answer => answer.IsDone);
    }
}
