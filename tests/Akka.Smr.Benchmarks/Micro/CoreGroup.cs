using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Benchmarks.Micro;

/// <summary>The Raft core alone: three replicas on one thread, with instantly durable storage and invariant checks enabled.</summary>
internal sealed class CoreGroup
{
    private readonly List<RaftReplica> _replicas = [];
    private readonly Queue<(int Replica, Input Input)> _inputs = new();
    private readonly long[] _applied = new long[3];
    private TimeSpan _now;

    /// <summary>Creates a group and elects a leader.</summary>
    public CoreGroup(RaftOptions options)
    {
        var members = Enumerable.Range(1, 3).Select(
            id => new Member(new Identity(new MemberId(id), new StorageId(100 + id)), MemberRole.Voter));
        var configuration = Raft.Membership.Configuration.Create(members);
        var group = new GroupId(new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), 1);
        var founding = SnapshotMeta.Founding(group, configuration);
        for (var slot = 0; slot < 3; slot++)
        {
            var member = configuration.Members[slot];
            _replicas.Add(new RaftReplica(member.Identity, group, member.Kind, RecoveredState.Founded(founding), options));
            Enqueue(slot, Input.Started());
        }

        Drain();
        _now = TimeSpan.FromSeconds(10);
        Enqueue(0, Input.TimerFired());
        Drain();
        while (_replicas[0].Role != RoleKind.Leader)
        {
            _now += TimeSpan.FromMilliseconds(1900);
            Enqueue(0, Input.TimerFired());
            Drain();
        }
    }

    /// <summary>Proposes a batch and runs until it is applied on every replica.</summary>
    public void Commit(Proposal[] proposals)
    {
        _now += TimeSpan.FromTicks(10);
        var target = _applied[0] + proposals.Length;
        Enqueue(0, Input.Proposed(proposals));
        Drain();
        if (_applied[0] != target || _applied[1] != target || _applied[2] != target)
            throw new InvalidOperationException("A command was not applied everywhere.");
    }

    private void Enqueue(int replica, Input input) => _inputs.Enqueue((replica, input));

    private void Drain()
    {
        while (_inputs.TryDequeue(out var next))
        {
            foreach (ref readonly var effect in _replicas[next.Replica].Step(next.Input, new Instant(_now)))
                Execute(next.Replica, effect);
        }
    }

    private void Execute(int replica, in Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Send:
                Enqueue((int)effect.Envelope.To.Member.Value - 1, Input.Received(effect.Envelope));
                break;
            case EffectKind.Persist:
                Enqueue(replica, Input.Persisted(effect.Record.Number));
                break;
            case EffectKind.Apply:
                _applied[replica] = effect.Entries.Span[^1].Index.Value;
                Enqueue(replica, Input.Applied(effect.Entries.Span[^1].Index));
                break;
            case EffectKind.TakeSnapshot:
                Enqueue(replica, Input.SnapshotTaken(effect.Snapshot));
                break;
            case EffectKind.Halt:
                throw new InvalidOperationException(effect.Detail);
            default:
                break;
        }
    }
}
