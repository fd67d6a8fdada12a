using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Raft.Tests.Support;

/// <summary>One replica with an in-memory disk and state machine. Records all of the replica's effects.</summary>
internal sealed class TestMember
{
    private readonly List<StorageRecord> _disk = [];
    private readonly TestGroup _group;
    private readonly SnapshotMeta? _founding;

    internal TestMember(TestGroup group, Identity identity, MemberKind kind, SnapshotMeta? founding)
    {
        _group = group;
        _founding = founding;
        Identity = identity;
        Kind = kind;
        Replica = Recover();
    }

    public Identity Identity { get; }

    public MemberKind Kind { get; }

    public RaftReplica Replica { get; private set; }

    /// <summary>True if records become durable automatically, within the step that wrote them.</summary>
    public bool WritesAtOnce { get; set; } = true;

    /// <summary>True if the state machine applies entries automatically.</summary>
    public bool AppliesAtOnce { get; set; } = true;

    public bool IsDown { get; private set; }

    /// <summary>The record that is not durable yet, or null.</summary>
    public StorageRecord? Writing { get; private set; }

    public IReadOnlyList<StorageRecord> Disk => _disk;

    public List<Entry> AppliedEntries { get; } = [];

    /// <summary>All effects since the last <see cref="ClearRecorded"/>, except for messages.</summary>
    public List<Effect> Effects { get; } = [];

    /// <summary>All messages sent since the last <see cref="ClearRecorded"/>.</summary>
    public List<Envelope> Sent { get; } = [];

    public TimeSpan? Timer { get; private set; }

    internal RaftState State => Replica.State;

    public IEnumerable<string> Commands =>
        AppliedEntries.Where(entry => entry.Kind == EntryKind.Command).Select(
            entry => System.Text.Encoding.UTF8.GetString(entry.Payload.Span));

    public void ClearRecorded()
    {
        Effects.Clear();
        Sent.Clear();
    }

    public IEnumerable<Effect> EffectsOf(EffectKind kind) => Effects.Where(effect => effect.Kind == kind);

    public IEnumerable<TMessage> SentTo<TMessage>(TestMember to)
        where TMessage : Message =>
        Sent.Where(envelope => envelope.To == to.Identity).Select(envelope => envelope.Body).OfType<TMessage>();

    public void Step(Input input)
    {
        if (IsDown)
            return;
        var pending = new Queue<Input>();
        pending.Enqueue(input);
        while (pending.TryDequeue(out var next))
        {
            foreach (var effect in Replica.Step(next, _group.Now))
                Execute(effect, pending);
            if (Replica.CurrentRole is not null && Replica.Role != RoleKind.Halted)
                Invariants.CheckAll(Replica.State);
        }
    }

    public void FinishWrite()
    {
        var record = Writing ?? throw new InvalidOperationException("Nothing is being written.");
        Writing = null;
        _disk.Add(record);
        Step(Input.Persisted(record.Number));
    }

    /// <summary>Reports a write as complete without changing the disk, to simulate a stale or duplicate completion.</summary>
    public void ReportPersisted(long number) => Step(Input.Persisted(number));

    public void FinishAllWrites()
    {
        while (Writing is not null)
            FinishWrite();
    }

    /// <summary>The process dies; what was not durable is gone.</summary>
    public void Crash()
    {
        IsDown = true;
        Writing = null;
        Timer = null;
    }

    public void Restart(bool isWithOthers = false)
    {
        IsDown = false;
        AppliedEntries.Clear();
        Replica = Recover();
        Step(isWithOthers ? Input.StartedWithOthers() : Input.Started());
    }

    /// <summary>Restarts the process on an old copy of <see cref="Disk"/>.</summary>
    public void RestartFrom(IEnumerable<StorageRecord> copy)
    {
        Crash();
        _disk.Clear();
        _disk.AddRange(copy);
        Restart();
    }

    /// <summary>Restarts the process with nothing but the values of its last record.</summary>
    public void DiscardLog(bool keepsFounding = true)
    {
        var stored = ReadDisk();
        var founding = keepsFounding ? _founding : null;
        RestartFrom([.. _disk, StorageRecord.Discarding(stored.LastRecord, stored.HardState, stored.Promises!.Value, founding)]);
    }

    /// <summary>The state that can be read from the disk now.</summary>
    public RecoveredState ReadDisk()
    {
        var recovered = _founding is null ? RecoveredState.Blank() : RecoveredState.Founded(_founding);
        foreach (var record in _disk)
            recovered.Replay(record);
        return recovered;
    }

    private RaftReplica Recover() => new(Identity, _group.Id, Kind, ReadDisk(), _group.Options);

    private void Execute(in Effect effect, Queue<Input> pending)
    {
        if (effect.Kind == EffectKind.Send)
        {
            Sent.Add(effect.Envelope);
            _group.Enqueue(effect.Envelope);
            return;
        }

        Effects.Add(effect);
        switch (effect.Kind)
        {
            case EffectKind.Persist when WritesAtOnce:
                _disk.Add(effect.Record);
                pending.Enqueue(Input.Persisted(effect.Record.Number));
                break;
            case EffectKind.Persist:
                Writing = effect.Record;
                break;
            case EffectKind.Apply:
                AppliedEntries.AddRange(effect.Entries.ToArray());
                if (AppliesAtOnce)
                    pending.Enqueue(Input.Applied(effect.Entries.Span[^1].Index));
                break;
            case EffectKind.InstallSnapshot when AppliesAtOnce:
                pending.Enqueue(Input.Applied(effect.Snapshot.Id.Index));
                break;
            case EffectKind.SetTimer:
                Timer = effect.Deadline;
                break;
            default:
                break;
        }
    }

    internal void FireTimer()
    {
        Timer = null;
        Step(Input.TimerFired());
    }
}
