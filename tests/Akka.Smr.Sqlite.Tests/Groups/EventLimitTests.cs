using System.Buffers;
using Akka.Actor;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

/// <summary>A burst of small commands, each of which fills a chunk of events, is committed before the first of its receipts.</summary>
[Trait("Category", "Slow")]
public sealed class EventLimitTests
{
    private const int Commands = 40, Window = 4;
    private const string SmallLog = "raft { max-log-bytes = 1 MiB, snapshot-after-bytes = 256 KiB, max-uncommitted-bytes = 512 KiB }";

    private TableGroup _group = null!;
    private bool _hasTables;
    private long _peakUnstored;
    private long _highest;
    private long _failsReadAt;

    [Theory]
    [InlineData(1, false, "")]
    [InlineData(3, false, "digest-interval-entries = 0")]
    [InlineData(3, false, "raft { max-applying-entries = 3, snapshot-after-entries = 7 }")]
    [InlineData(3, true, "tables.overlay-bytes = 64 KiB")]
    public void Unstored_events_keep_their_limit_during_a_burst(int members, bool hasTables, string settings)
    {
        _hasTables = hasTables;
        Run(members, settings, () =>
        {
            var start = _group.World.Now;
            Assert.Equal(Commands, _group.Await(Burst()).Max(TableGroup.Done));
            Assert.True(_group.World.Now - start < TimeSpan.FromSeconds(2), "A replica has waited for a timeout.");
            AssertCompleteAndBounded(windows: 2);
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Unstored_events_keep_their_limit_when_the_leader_restarts_during_a_burst(int members) => Run(members, "", () =>
    {
        Restart(StartBurst());

        // A timeout during the election allows one more window.
        AssertCompleteAndBounded(windows: 3);
    });

    [Fact]
    public void Member_without_a_majority_still_applies_all_committed_entries() => Run(3, "", () =>
    {
        var (survivor, _) = (_group.Follower(), StartBurst());
        foreach (var node in _group.Group.Members.Where(node => node != survivor))
            _group.World[node].Kill();

        _group.Until(() => _group.Await(_group[survivor].Query<long>(new GetTotal(), ReadConsistency.Local)).Value == Commands);
    });

    [Fact]
    public void Replay_for_an_acceptance_does_not_wait_for_its_events() => Run(1, "", () =>
    {
        _group.Await(Burst());
        _group.AssertConverged();
        Restart("n1", step: 2);
        _group.Until(() => _group.Status("n1").FaultKind == ReplicaFault.Diverged);

        TableGroup.Done(_group.Await(_group["n1"].AcceptChangedResults(_group.Status("n1").Members[0])));

        Assert.Equal(4 * Commands, _group.Await(Burst()).Max(TableGroup.Done));
    });

    [Fact]
    public void Failure_of_the_store_during_a_pause_is_a_fault_from_which_the_replica_recovers() => Run(1, "", () =>
    {
        _group.Await(Burst());
        _group.AssertConverged();

        // A replay compares each chunk with its stored copy.
        _failsReadAt = Commands / 2;
        Restart("n1");

        _group.Until(() => _group.Status("n1").Fault?.Contains("Published events cannot be stored", StringComparison.Ordinal) == true);
        AssertCompleteAndBounded(windows: 2);
    });

    [Fact]
    public void Unstored_events_keep_their_limit_during_a_restore()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "backup").Replace('\\', '/');
        Run(1, "", () =>
        {
            var last = _group.Await(Burst()).Max(static result => result.Index);
            Assert.Equal(Commands, TableGroup.Done(_group.Await(_group["n1"].Query<long>(new GetTotal(), new StateAt(last)))));
            _group.Await(_group["n1"].Backup(file));
        });

        _peakUnstored = 0;
        Run(1, $"restore-from = \"{file}\"", () => AssertCompleteAndBounded(windows: 2));
    }

    private Task<SmrResult<long>[]> Burst()
    {
        var client = _group[_group.Leader()];
        return Task.WhenAll(Enumerable.Range(0, Commands).Select(_ => client.Execute<long>(new Count())));
    }

    private string StartBurst()
    {
        var leader = _group.Leader();
        _ = Burst();
        _group.World.RunUntil(() => _highest >= Commands / 2, TimeSpan.FromSeconds(10));
        return leader;
    }

    private void AssertCompleteAndBounded(int windows)
    {
        _group.AssertConverged();
        for (var after = 0; after < Commands; after++)
            Assert.Equal(after + 1, ((byte[])_group.Await(_group["n1"].ReadEvents(after))[0].Event)[0]);

        // A stored bundle has the number of its first chunk, so the last stored window is counted too.
        Assert.InRange(_peakUnstored, Window, (windows + 1) * Window);
    }

    private void Run(int members, string settings, Action script) => TableGroup.Run(
        group =>
        {
            _group = group;
            foreach (var node in group.Group.Members)
            {
                group.World[node].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(2));
                Restart(node);
            }

            group.AssertConverged();
            script();
        },
        $"{SmallLog}\n{settings}", members);

    private void Restart(string node, int step = 1)
    {
        _group.World[node].Kill();
        _group.Group.Start(node, _hasTables ? Props.Create<OnDisk>(this, node) : Props.Create<InMemory>(this, node, step));
    }

    /// <summary>Returns an event, and records how far it is ahead of the node's disk.</summary>
    private byte[] EventOf(string node, long number)
    {
        var disk = _group.World[node].Disk;
        var stored = disk.Snapshots.Rows.Keys.Where(static id => id.EndsWith("-events", StringComparison.Ordinal))
            .SelectMany(disk.Snapshots.Rows.Of).Select(static row => ChunkStore.ChunkOf(row.Key)).DefaultIfEmpty().Max();
        (_peakUnstored, _highest) = (Math.Max(_peakUnstored, number - stored), Math.Max(_highest, number));
        if (number == _failsReadAt)
        {
            _failsReadAt = 0;
            for (var attempt = 0; attempt < 6; attempt++)
                disk.FailNextRead();
        }

        return [(byte)number, .. new byte[33_000]];
    }

    private sealed class InMemory : StateMachineActor
    {
        private long _total;

        public InMemory(EventLimitTests test, string node, int step)
        {
            Command<Count>(_ =>
            {
                Publish(test.EventOf(node, _total += step));
                return _total;
            });
            Query<GetTotal>(_ => _total);
            Snapshot(() => _total, saved => _total = saved);
            Digest(destination => destination.Write<byte>(BitConverter.GetBytes(_total)));
        }
    }

    private sealed class OnDisk : TableStateMachine
    {
        public OnDisk(EventLimitTests test, string node)
        {
            var (totals, rows) = (Table<int, long>("totals"), Table<long, byte[]>("rows"));
            Command<Count>(_ =>
            {
                var total = totals[0] = totals.Get(0) + 1;
                rows[total] = new byte[total < Commands / 2 ? 30_000 : 7_000];
                Publish(test.EventOf(node, total));
                return total;
            });
        }
    }
}
