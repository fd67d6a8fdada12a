using Akka.Actor;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Standby;

/// <summary>To the source: an incarnation has started with this log, and knows of no earlier <see cref="AppendOrdered"/>.</summary>
[ExtensionApi]
internal sealed record ExternalLogOpened(object Incarnation, long LastIndex, long CommitIndex) : ILocalMessage;

/// <summary>From the source, one at a time: apply these entries unless the log has them, and then read the state.</summary>
[ExtensionApi]
internal sealed record AppendOrdered(object Incarnation, Entry[] Entries, ReadState Then) : ILocalMessage;

/// <summary>To the source. The outcomes are by index, and lack those of entries that were applied before the request.</summary>
[ExtensionApi]
internal sealed record OrderedApplied(IReadOnlyDictionary<long, Outcome> Outcomes, Readout State, MachineStarted Machine) : ILocalMessage;

/// <summary>From the source: stop serving, because the state may be wrong and will not advance.</summary>
[ExtensionApi]
internal sealed record SourceHalted(string Detail) : ILocalMessage;

/// <summary>Fills the log of a replica that has an <see cref="ExternalOrder"/>. Every entry is committed before it arrives.</summary>
internal sealed class ExternalLog(IReplicaIncarnation incarnation, IActorRef machine, IActorRef source, Action<LogIndex> confirm)
    : ReplicaComponent
{
    private Dictionary<long, Outcome> _outcomes = [];
    private AppendOrdered? _applying;

    /// <summary>The state machine's last report. The source may use its reader, because this replica admits no commands.</summary>
    public MachineStarted? Machine { get; set; }

    private RaftReplica Core => incarnation.Core;

    /// <summary>Returns the initial snapshot. Its only member stands for the validators, so this replica never campaigns.</summary>
    public static SnapshotMeta Founding(ReplicaContext host, GroupId group)
    {
        const string Name = "validators";
        var identity = new Identity(MemberNames.IdOf(Name), new StorageId(1));
        var member = new Member(identity, MemberRole.Voter, Address: MemberNames.AddressField(Name, host.Address));
        return SnapshotMeta.Founding(group, Raft.Membership.Configuration.Create([member], sessions: host.Settings.Sessions));
    }

    public override void Register(ComponentRoutes routes)
    {
        routes.On<AppendOrdered>(Append, when: request => request.Incarnation == this);
        routes.On<ResultsConfirmed>(Confirm, when: confirmed => confirmed.Incarnation == this);
        routes.On<SourceHalted>(halted => incarnation.End(ReplicaFault.MachineFailed, halted.Detail, isPermanent: true));
        routes.From<Readout>(machine, state => source.Tell(new OrderedApplied(_outcomes, state, Machine!), incarnation.Host.Me));
    }

    public override void OnStarted() =>
        source.Tell(new ExternalLogOpened(this, Core.LastEntry.Index.Value, Core.CommitIndex.Value), incarnation.Host.Me);

    public override GroupStatus AddStatus(GroupStatus status) =>
        status with { FormatWarning = incarnation.Host.Settings.ExternalOrder?.FormatWarning() };

    public void OnApplied(EntriesApplied applied)
    {
        var index = applied.UpTo.Value - applied.Outcomes.Length;
        foreach (var outcome in applied.Outcomes.Span)
        {
            if (++index >= _applying?.Entries.FirstOrDefault()?.Index.Value)
                _outcomes[index] = outcome;
        }

        ReadIfApplied();
    }

    private void Append(AppendOrdered request)
    {
        (_applying, _outcomes) = (request, []);
        var last = Core.LastEntry;
        incarnation.Step(Input.Copied(last, Array.FindAll(request.Entries, entry => entry.Index > last.Index)));

        // After a restart, the log may have later entries. They wait, so that the source sees the digest before them.
        incarnation.Step(Input.Released(request.Entries is [.., var end] ? end.Id : last));
        ReadIfApplied();
    }

    private void Confirm(ResultsConfirmed confirmed)
    {
        machine.Tell(confirmed, incarnation.Host.Me);
        confirm(new LogIndex(confirmed.Index));
    }

    private void ReadIfApplied()
    {
        if (_applying is null || incarnation.HasEnded || Core.AppliedIndex < _applying.Entries.LastOrDefault()?.Index)
            return;
        machine.Tell(_applying.Then, incarnation.Host.Me);
        _applying = null;
    }
}
