using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Xunit;

namespace Akka.Smr.Raft.Tests.Support;

/// <summary>
/// A seeded run with crashes, partitions, snapshots and starts from old copies of disks. A member's state is the list of the hashes of the
/// commands that it has applied, with zero for a no-op. So the checks do not depend on the evidence that the core uses.
/// </summary>
internal sealed class OldDiskRun
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(50);

    private readonly Random _random;
    private readonly TestGroup _group;
    private readonly Dictionary<TestMember, Node> _nodes;
    private readonly List<ulong[]> _snapshots = [];

    public OldDiskRun(int seed)
    {
        _random = new Random(seed);
        var (after, trailing) = (4 << _random.Next(6), _random.Next(4));
        var options = new RaftOptions { SnapshotAfterEntries = after, TrailingEntries = trailing, Seed = (ulong)seed };
        _group = TestGroup.Of(_random.Next(4) == 0 ? 5 : 3, options);
        _nodes = _group.Members.ToDictionary(static member => member, static _ => new Node());
    }

    /// <summary>The reasons of all halts.</summary>
    public List<HaltReason> Halts { get; } = [];

    public void Run(bool usesOldDisks)
    {
        for (var step = 0; step < 60; step++)
        {
            Inject(_group.Members[_random.Next(_group.Members.Count)], usesOldDisks);
            Pass(_random.Next(60));
        }

        _group.Heal();
        _group.Members.FindAll(static member => member.IsDown).ForEach(Restart);
        Pass(200);
        Pass(40, isIdle: true);

        var running = _group.Members.FindAll(static member => member.Replica.Role != RoleKind.Halted);
        if (2 * running.Count > _group.Members.Count)
            Assert.All(running, member => Assert.Equal(_nodes[_group.Leader!].State, _nodes[member].State));
    }

    private void Inject(TestMember member, bool usesOldDisks)
    {
        var node = _nodes[member];
        switch (_random.Next(8))
        {
            case 0 or 1:
                member.Crash();
                break;
            case 2 or 3:
                Restart(member);
                break;
            case 4:
                _group.Heal();
                _group.Isolate(member);
                break;
            case 5:
                _group.Heal();
                node.Copy = [.. member.Disk];
                break;
            case 6 when usesOldDisks && node.Copy is { } copy:
                // A leader that keeps running would stop this member for the entries that it has acknowledged.
                _group.Leader?.Crash();
                (node.State, node.Served) = ([], []);
                member.RestartFrom(copy);
                break;
            default:
                _group.Members.FindAll(other => other.IsDown && other != member).ForEach(Restart);
                break;
        }
    }

    private void Restart(TestMember member)
    {
        _nodes[member].State = [];
        member.Restart();
    }

    private void Pass(int ticks, bool isIdle = false)
    {
        for (var tick = 0; tick <= ticks; tick++)
        {
            var member = _group.Members[_random.Next(_group.Members.Count)];
            if (!isIdle && _random.Next(3) == 0)
                _group.Propose(member, $"{_random.Next()}");
            _group.Read(member);
            _group.Advance(Tick);
            _group.FireDueTimers();
            _group.Settle();
            _group.Members.ForEach(static each => each.Step(Input.CommitRecordWanted()));
            while (_group.Members.Find(static each => each.Effects.Count > 0) is { } busy)
                Execute(busy);
        }
    }

    private void Execute(TestMember member)
    {
        var (node, effects) = (_nodes[member], member.Effects.ToArray());
        member.ClearRecorded();
        foreach (var effect in effects)
        {
            switch (effect.Kind)
            {
                case EffectKind.Apply:
                    node.State.AddRange(effect.Entries.ToArray().Select(static entry => entry.Payload.IsEmpty ? 0 : entry.Hash));
                    break;
                case EffectKind.InstallSnapshot:
                    node.State = [.. _snapshots[(int)effect.Snapshot.Digest]];
                    break;
                case EffectKind.TakeSnapshot:
                    _snapshots.Add([.. node.State]);
                    member.Step(Input.SnapshotTaken(effect.Snapshot with { Length = 1, Digest = (ulong)_snapshots.Count - 1 }));
                    break;
                case EffectKind.SendSnapshot:
                    Transfer(member, _group[effect.To.Member.Value], effect.Snapshot);
                    break;
                case EffectKind.ReadReady when member.Replica.Leader != default:
                    var leader = _nodes[_group[member.Replica.Leader.Member.Value]];
                    if (effect.Index.Value <= node.State.Count)
                        Assert.True(Agree(node.State, leader.State), "A member serves a read from another history than its leader's.");
                    break;
                case EffectKind.Halt:
                    Halts.Add(effect.HaltReason);
                    break;
                default:
                    break;
            }
        }

        Assert.True(Agree(node.State, node.Served), "A member has replaced commands that it had applied.");
        var upToLastCommand = node.State.FindLastIndex(static hash => hash != 0) + 1;
        if (upToLastCommand > node.Served.Count)
            node.Served = node.State[..upToLastCommand];
    }

    private static void Transfer(TestMember from, TestMember to, SnapshotMeta snapshot)
    {
        to.Step(Input.SnapshotStaged(snapshot.Transfer));
        from.Step(Input.SnapshotSendEnded(to.Identity.Member, snapshot.Transfer, succeeded: true));
    }

    private static bool Agree(List<ulong> one, List<ulong> other) => one.Zip(other).All(static pair => pair.First == pair.Second);

    private sealed class Node
    {
        public List<ulong> State { get; set; } = [];

        /// <summary>The longest state that the member has had on its current disk.</summary>
        public List<ulong> Served { get; set; } = [];

        public StorageRecord[]? Copy { get; set; }
    }
}
