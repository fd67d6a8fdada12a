using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Simulation.Specification;

/// <summary>
/// Translates a run into the events of <c>tests/spec/raft.qnt</c>. It uses only the core's public interface, shares no code with the
/// simulator's checkers, and judges nothing.
/// </summary>
internal sealed class EventRecorder(TraceWriter trace)
{
    private readonly HashSet<Identity> _members = [];
    private readonly Dictionary<long, int> _readNumbers = [];

    // The replica's state before the current step.
    private EntryId _last;
    private Term? _ledTerm;
    private bool _wasJoint;

    /// <summary>The situations that the recorded events include.</summary>
    public Situations Seen { get; private set; }

    /// <summary>Records the bootstrap configuration.</summary>
    public void Founded(Configuration configuration)
    {
        trace.Begin("founded"u8).Voters(configuration, MemberRole.Voter).Number(configuration.CommitQuorum).End();
        foreach (var member in configuration.Members)
            _members.Add(member.Identity);
    }

    /// <summary>Records a durable record, with the term and vote that the disk has after it.</summary>
    public void Stored(Identity member, HardState hard, StorageRecord record)
    {
        trace.Begin("stored"u8).Member(member).Number(hard.Term.Value).Member(hard.Vote).Open();
        if (record.Snapshot is { } snapshot)
        {
            trace.Open().Number(snapshot.Id.Index.Value).Number(snapshot.Id.Term.Value);
            trace.Open().Number(snapshot.ConfigurationIndex.Value).Halves(snapshot.Configuration).Close().Close();
            if (snapshot.Id.Index > LogIndex.Zero)
                Seen |= snapshot.Creator == member.Storage ? Situations.OwnSnapshot : Situations.InstalledSnapshot;
        }
        else if (record.TruncateFrom is not null)
        {
            Seen |= Situations.Truncation;
        }

        trace.Close().Number(record.TruncateFrom?.Value ?? 0).Entries(record.Entries.Span).End();
    }

    /// <summary>Records the start of a repair.</summary>
    public void Discarded(Identity member, StorageRecord record)
    {
        var (hard, floor) = (record.HardState!.Value, record.Promises!.Value.Floor);
        trace.Begin("discarded"u8).Member(member).Number(hard.Term.Value).Member(hard.Vote);
        trace.Number(floor.Index.Value).Number(floor.Term.Value).End();
        Seen |= Situations.DiscardedLog;
    }

    /// <summary>Records an input, before the replica processes it.</summary>
    public void BeforeStep(RaftReplica replica, in Input input)
    {
        _last = replica.LastEntry;
        _ledTerm = replica.Role == RoleKind.Leader ? replica.Term : null;
        _wasJoint = _ledTerm is not null && replica.Configuration is { IsJoint: true };
        if (input.Kind == InputKind.Started && _members.Add(replica.Self))
        {
            trace.Begin("formatted"u8).Member(replica.Self).End();
            Seen |= Situations.EmptyDisk;
        }
        else if (input.Kind == InputKind.ReadRequested)
        {
            foreach (var waiter in input.Waiters.Span)
            {
                trace.Begin("requested"u8).Number(_readNumbers.Count).End();
                _readNumbers.Add(waiter, _readNumbers.Count);
            }
        }
    }

    /// <summary>Records the results of the step, before the host executes its effects.</summary>
    public void AfterStep(RaftReplica replica, ReadOnlySpan<Effect> effects)
    {
        if (replica.Role == RoleKind.Leader && _ledTerm != replica.Term)
            Elected(replica);

        // A leader may append and step down in one step.
        if (_ledTerm == replica.Term && replica.LastEntry != _last)
            Extended(replica);
        foreach (ref readonly var effect in effects)
        {
            if (effect.Kind == EffectKind.Send)
                Sent(replica, effect.Envelope);
            else if (effect.Kind == EffectKind.Apply)
                Applied(replica, effect.Entries.Span);
            else if (effect.Kind == EffectKind.ReadReady)
                Read(replica, effect);
        }
    }

    private void Elected(RaftReplica replica)
    {
        _ledTerm = replica.Term;
        trace.Begin("elected"u8).Member(replica.Self).Number(replica.Term.Value).Number(_last.Index.Value).Number(_last.Term.Value).End();
        Seen |= replica.Configuration is { IsJoint: true } ? Situations.JointElection : Situations.Election;
    }

    private void Extended(RaftReplica replica)
    {
        for (var index = _last.Index.Next; index <= replica.LastEntry.Index; index = index.Next)
        {
            var entry = replica.Read(index, index, 1).Span[0];
            var configuration = entry.Kind == EntryKind.Configuration ? ConfigurationCodec.TryDecode(entry.Payload.Span) : null;
            trace.Begin("extended"u8).Member(replica.Self).Entry(entry).Halves(configuration).End();
            if (configuration?.CommitQuorum != configuration?.IncomingCommitQuorum)
                Seen |= Situations.CommitQuorumChanged;
            if (configuration is { IsJoint: true })
                Seen |= Situations.JointEntered;
            else if (configuration is not null && _wasJoint)
                Seen |= Situations.JointLeft;
        }
    }

    private void Sent(RaftReplica replica, Envelope envelope)
    {
        var isWitness = replica.Kind == MemberKind.Witness;
        if (envelope.Body is RequestVote or RequestVoteResponse { Granted: true })
        {
            var candidate = envelope.Body is RequestVote ? replica.Self : envelope.To;
            trace.Begin("voted"u8).Member(replica.Self).Number(envelope.Term.Value).Member(candidate).End();
            Seen |= isWitness ? Situations.WitnessVote : Situations.Vote;
        }
        else if (envelope.Body is Heartbeat { Announced.Value: > 0 and var announced })
        {
            trace.Begin("announced"u8).Member(replica.Self).Number(envelope.Term.Value).Member(envelope.To).Number(announced).End();
            Seen |= Situations.Announcement;
        }
        else if (AcknowledgedBy(envelope.Body) is { } index)
        {
            trace.Begin("acknowledged"u8).Member(replica.Self).Number(envelope.Term.Value).Number(index.Value).End();
            Seen |= isWitness ? Situations.WitnessAcknowledgement : Situations.Acknowledgement;
        }
    }

    private static LogIndex? AcknowledgedBy(Message message) => message switch
    {
        AppendResponse { Success: true } response => response.Index,
        InstallSnapshotResponse { Installed: true } response => response.Index,
        _ => null,
    };

    private void Applied(RaftReplica replica, ReadOnlySpan<Entry> entries)
    {
        trace.Begin("applied"u8).Member(replica.Self).Entries(entries).End();
        Seen |= Situations.Apply;
    }

    private void Read(RaftReplica replica, in Effect ready)
    {
        foreach (var waiter in ready.Waiters.Span)
            trace.Begin("read"u8).Number(_readNumbers[waiter]).Number(ready.Index.Value).End();
        Seen |= replica.Role == RoleKind.Leader ? Situations.LeaderRead : Situations.FollowerRead;
    }
}
