using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>
/// Checks that the current version stores nothing that the previous release cannot read while the feature level is held. A new format
/// that ignores the level fails here, if the load of <c>tests/Applications/Harbor</c> writes it.
/// </summary>
[Collection(nameof(BusyReleases))]
[Hazard(60)]
public sealed class HeldUpgradeTests(ITestOutputHelper output)
{
    // On a slow machine, endless load leaves a split too little processor time to end within its timeout.
    private const int MaxRoundsPerStep = 6;

    private ApplicationNode[] _nodes = [];
    private int _rounds;

    // The rounds of bookings, which need level 10. It is null until the groups have that level.
    private int? _bookings;

    /// <summary>The three upgrades share their processes, because most of a process's time goes into compiling its code.</summary>
    [Fact]
    public async Task Cluster_that_holds_level_9_is_upgraded_at_level_10_rolled_back_and_upgraded_without_a_hold_with_every_write_once()
    {
        using var folder = new TemporaryFolder();
        using var released = new ReleasedVersion(TestProgram.Harbor);
        var current = TestProgram.Harbor.Current;
        (FileInfo, string) oldHeld = (released.Program, ReleasedVersion.Hold);
        (FileInfo, string) currentHeld = (current, ReleasedVersion.Hold);
        var ports = FreePorts.Take(9);
        await using ApplicationNode n1 = NewNode(1), n2 = NewNode(2), n3 = NewNode(3);
        _nodes = [n1, n2, n3];
        foreach (var node in _nodes)
            node.Start(released.Program);
        await RunOnAll("start 1.4.0");
        await n1.Run("set-up");
        await RunOnAll("join");
        await Write(n1);
        await AwaitLevel(9);

        // The current version installs the released one's snapshots, and leads its nodes past their hold.
        await Replace(n1, n1.Run("shut-down"), currentHeld, snapshotsOf: n2);
        await UnderLoad(n1, n1.Run("lead"));
        await AwaitLevel(ReleasedVersion.PreviousLevel);
        _bookings = 0;
        await Task.WhenAll(Write(n1), n2.Run("call 1"));
        await Write(n3);

        // The released nodes apply the entries of this purge.
        await n1.Run($"purge {_bookings}");
        await AwaitEqualDigests();
        await Replace(n2, n2.Run("shut-down"), currentHeld);
        await Replace(n3, n3.Run("shut-down"), currentHeld);

        // All nodes are upgraded. Only n3 takes no snapshot, so the released version will replay all these entries there.
        await UnderLoad(n1, n1.Run("lead"));
        await UnderLoad(n2, n2.Run("split bookings"));
        await Task.WhenAll(Write(n1), n3.Run("call 2"));
        await Task.WhenAll(n1.Run("snapshot"), n2.Run("snapshot"));
        await n1.Run("start-archive");
        await Write(n2);
        await n1.Run($"verify {_rounds} {_bookings}");
        await n1.Run("backup");
        var roundsInBackup = $"{_rounds} {_bookings}";
        await AwaitLevel(ReleasedVersion.PreviousLevel);

        // The released version recovers from a log, from snapshots that it is sent, and from a clean stop.
        await Replace(n3, n3.Kill(), oldHeld);
        await AwaitEqualDigests();
        await n3.Run($"restore {roundsInBackup}");

        // Both versions take part in this split. It needs the earlier hold to be gone: a new shard at level 9 refuses linked aggregates.
        await n1.Run("lead");
        await UnderLoad(n2, n2.Run("split orders"));
        await Replace(n2, n2.Run("shut-down"), oldHeld, snapshotsOf: n1);
        await n3.Run("lead");

        // It retries the work that the current version has set aside, and purges that version's erasures.
        await n3.Run($"repair {_bookings}");
        await n3.Run($"purge {_bookings}");
        await UnderLoad(n2, n2.Run("merge"));
        await Replace(n1, n1.Run("shut-down"), oldHeld);
        await n1.Run("call 3");
        await Verify(n1);

        foreach (var node in _nodes)
        {
            await AwaitLevel(ReleasedVersion.PreviousLevel);
            await Replace(node, node.Run("shut-down"), (current, "off"));
        }

        await AwaitLevel(ReleasedVersion.CurrentLevel);
        await n1.Run("call 4");
        await n1.Run($"repair {_bookings}");
        await n1.Run($"purge {_bookings}");
        await Verify(n1);

        ApplicationNode NewNode(int number) => new(folder.Path, ports, number) { Log = output };
    }

    /// <summary>Restarts a node. If another is named, that one leads and truncates the entries that the stopped node has missed.</summary>
    private async Task Replace(ApplicationNode node, Task stop, (FileInfo Program, string Hold) next, ApplicationNode? snapshotsOf = null)
    {
        await UnderLoad(node, stop);
        if (snapshotsOf is not null)
        {
            await snapshotsOf.Run("lead");
            await Write(snapshotsOf);
            await snapshotsOf.Run("snapshot");
        }

        // Load would only take processor time from a process that has no replica yet.
        node.Start(next.Program);
        await node.Run($"start {next.Hold}");
        await UnderLoad(node, node.Run("join"));
    }

    /// <summary>Writes through the other two nodes in turn while a node's step runs, and waits for its end.</summary>
    private async Task UnderLoad(ApplicationNode busy, Task step)
    {
        var lastRound = _rounds + MaxRoundsPerStep;
        do
        {
            await Write(_nodes.Where(node => node != busy).ElementAt(_rounds % 2));
        }
        while (!step.IsCompleted && _rounds < lastRound);
        await step;
    }

    private async Task Write(ApplicationNode node) =>
        await node.Run(_bookings is null ? $"write {++_rounds}" : $"write {++_rounds} {++_bookings}");

    private async Task Verify(ApplicationNode node)
    {
        await Write(node);
        await node.Run($"verify {_rounds} {_bookings}");
        await AwaitEqualDigests();
    }

    /// <summary>Returns <c>GROUP=RESULT</c> for each replica.</summary>
    private async Task<string[]> RunOnAll(string command) =>
        [.. (await Task.WhenAll(_nodes.Select(node => node.Run(command)))).SelectMany(static reply => reply.Split(';'))];

    private async Task AwaitLevel(int level) => await Polling.Until(
        $"all replicas are at level {level}",
        () => RunOnAll("levels"),
        levels => levels.All(one => one.EndsWith($"={level}", StringComparison.Ordinal)));

    /// <summary>Idle groups still log entries, so each may have equal digests at a different time.</summary>
    private async Task AwaitEqualDigests()
    {
        HashSet<string> equal = [];
        await Polling.Until("the replicas of each group have one digest", () => RunOnAll("digests"), digests =>
        {
            var groups = digests.ToLookup(static digest => digest.Split('=')[0]);
            equal.UnionWith(groups.Where(static group => group.Distinct().Count() == 1).Select(static group => group.Key));
            return equal.Count == groups.Count;
        });
    }
}
