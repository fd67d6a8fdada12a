using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Simulation.Checkers;

namespace Akka.Smr.Simulation.Explorer;

/// <summary>
/// Checks Raft's safety properties (figure 3.2) from outside, using the disks, the messages and the commit history. Has its own quorum
/// implementation.
/// </summary>
internal static class Checker
{
    /// <summary>Checks that votes, vote requests and acknowledgements are durable before they are sent.</summary>
    public static void OnSend(SmallWorld world, int slot, Envelope envelope)
    {
        var disk = world.Hosts[slot].Disk;
        switch (envelope.Body)
        {
            case RequestVoteResponse { Granted: true } when disk.Hard.Term != envelope.Term || disk.Hard.Vote != envelope.To:
                throw new SafetyViolationException("votes are durable when sent", $"{envelope}, but the disk has {disk.Hard}");
            case RequestVote when disk.Hard.Term != envelope.Term || disk.Hard.Vote != envelope.From:
                throw new SafetyViolationException("votes are durable when sent", $"{envelope}, but the disk has {disk.Hard}");
            case ReadIndexResponse { Confirmed: true } answer when answer.Index > ReplicaView.Commit(world.Hosts[slot].Replica):
                throw new SafetyViolationException("a read index is committed", $"{envelope}");
            case AppendResponse { Success: true } answer:
                OnAcknowledgement(world, slot, envelope, answer.Index);
                break;
            case InstallSnapshotResponse { Installed: true } answer:
                OnAcknowledgement(world, slot, envelope, answer.Index);
                break;
            case AppendEntries or Heartbeat or HeartbeatResponse or InstallSnapshot when disk.Hard.Term < envelope.Term:
                throw new SafetyViolationException("terms are durable when sent", $"{envelope}, but the disk has {disk.Hard}");
        }
    }

    /// <summary>At most one leader a term, and by the durable votes of a quorum (§3.4).</summary>
    public static void OnRole(SmallWorld world, int slot, RoleKind role, Term term)
    {
        if (role != RoleKind.Leader)
            return;
        world.History = world.History.WithLeader(term, slot);
        var (self, configuration) = (world.Hosts[slot].Identity, ReplicaView.Configuration(world.Hosts[slot].Replica)!);

        // A member that has moved to a later term may have voted before.
        bool Voted(ExplorerDisk disk) => disk.Hard.Term > term || (disk.Hard.Term == term && disk.Hard.Vote == self);
        if (!HasQuorum(world, configuration, Voted, isElection: true))
            throw new SafetyViolationException("leaders have a quorum's votes", $"{self} leads term {term} of {configuration}");
    }

    /// <summary>A message for another disk than the one that is here now changes nothing.</summary>
    public static void OnStray(RaftReplica replica, Envelope envelope, ObservableState before)
    {
        if (envelope.To != replica.Self && ObservableState.Of(replica) != before)
            throw new SafetyViolationException(
                "messages are for the disk that they name",
                $"{replica.Self} heeds {envelope} for {envelope.To}: '{before}' becomes '{ObservableState.Of(replica)}'");
    }

    /// <summary>Checks that a leader's match index for a follower never decreases (§3.5).</summary>
    public static void OnMatch(RaftReplica replica, Identity follower, LogIndex? before)
    {
        if (before is { } known && ReplicaView.Match(replica, follower) is { } match && match < known)
            throw new SafetyViolationException(
                "the match index never falls", $"{replica.Self} takes {follower} back from {known} to {match}");
    }

    /// <summary>
    /// Checks that an entry that a member commits was committed before, or is now durable on a quorum (§3.6). The quorum is that of the
    /// configuration before the step or, once that configuration's entry is committed, of the one appended since (§4.3).
    /// </summary>
    public static void OnCommit(SmallWorld world, int slot, Configuration? before, LogIndex since)
    {
        var replica = world.Hosts[slot].Replica;
        var commit = ReplicaView.Commit(replica);
        for (var index = ReplicaView.First(replica); index <= commit; index = index.Next)
        {
            var id = ReplicaView.EntryAt(replica, index).Id;
            if (index.Value <= world.History.Committed)
            {
                var known = world.History[(int)index.Value - 1].Id;
                if (known != id)
                    throw new SafetyViolationException("state machine safety", $"{replica.Self} commits {id} where {known} is committed");
                continue;
            }

            if (since.Value > world.History.Committed || !IsOnQuorum(world, id, ReplicaView.Configuration(replica)))
                RequireQuorum(world, replica, id, before);
            world.History = world.History.WithCommitted(id, ReplicaView.Term(replica));
        }
    }

    public static void OnApply(SmallWorld world, Host host, EntryId id)
    {
        if (id.Index.Value > world.History.Committed || world.History[(int)id.Index.Value - 1].Id != id)
            throw new SafetyViolationException("state machine safety", $"{host.Identity} applies {id}, which is not committed");
        if (!host.Disk.Holds(id))
            throw new SafetyViolationException(
                "applied entries are durable here", $"{host.Identity} applies {id}, which its disk does not hold");
    }

    /// <summary>A snapshot equals the replay of the log that it covers.</summary>
    public static void OnInstall(SmallWorld world, Host host)
    {
        if (host.Applied.Value > world.History.Committed || host.Digest != world.History.DigestUpTo(host.Applied))
            throw new SafetyViolationException("a snapshot equals replay", $"{host.Identity} installs another state at {host.Applied}");
    }

    /// <summary>Checks that a read sees everything that was committed when it was requested (§6.4).</summary>
    public static void OnRead(Host host, long waiter, LogIndex index)
    {
        foreach (var read in host.Reads)
        {
            if (read.Waiter == waiter && index.Value < read.Floor)
                throw new SafetyViolationException(
                    "reads are linearizable",
                    $"{host.Identity} serves a read at {index}, but {read.Floor} was committed when it was asked");
        }
    }

    /// <summary>Checks the invariants of the changed member, and compares its log with all others.</summary>
    public static void OnState(SmallWorld world, int slot)
    {
        var host = world.Hosts[slot];
        LeaderCompleteness(world, host.Replica);
        ConfigurationSafety(world, host);
        for (var other = 0; other < world.Members; other++)
        {
            if (other != slot)
                LogMatching(host.Replica, world.Hosts[other].Replica);
        }
    }

    private static void OnAcknowledgement(SmallWorld world, int slot, Envelope envelope, LogIndex index)
    {
        var disk = world.Hosts[slot].Disk;
        if (disk.Hard.Term != envelope.Term)
            throw new SafetyViolationException("acknowledgements are durable when sent", $"{envelope}, but the disk has {disk.Hard}");
        var leader = world.Hosts[SmallWorld.SlotOf(envelope.To)].Replica;
        if (!ReplicaView.Leads(leader) || ReplicaView.Term(leader) != envelope.Term || index < ReplicaView.First(leader)
            || index > ReplicaView.Last(leader))
            return;
        var id = ReplicaView.EntryAt(leader, index).Id;
        if (!disk.Holds(id))
            throw new SafetyViolationException(
                "acknowledgements are durable when sent", $"{envelope}, but the disk does not hold the leader's {id}");
    }

    private static void RequireQuorum(SmallWorld world, RaftReplica replica, EntryId id, Configuration? configuration)
    {
        if (!IsOnQuorum(world, id, configuration))
            throw new SafetyViolationException(
                "commit within a durable quorum", $"{replica.Self} commits {id}, which no quorum of {configuration} has on disk");
    }

    private static bool IsOnQuorum(SmallWorld world, EntryId id, Configuration? configuration) =>
        configuration is not null && HasQuorum(world, configuration, disk => disk.HasHeld(id), isElection: false);

    private static bool HasQuorum(SmallWorld world, Configuration configuration, Func<ExplorerDisk, bool> counts, bool isElection) =>
        HasHalf(world, configuration, counts, outgoing: false, isElection)
        && (!configuration.IsJoint || HasHalf(world, configuration, counts, outgoing: true, isElection));

    private static bool HasHalf(
        SmallWorld world, Configuration configuration, Func<ExplorerDisk, bool> counts, bool outgoing, bool isElection)
    {
        var (counted, all) = (0, 0);
        foreach (var member in configuration.Members)
        {
            if (outgoing ? !member.IsOutgoingVoter : !member.IsIncomingVoter)
                continue;
            all++;
            var host = world.Hosts[SmallWorld.SlotOf(member.Identity)];
            var disk = host.Identity == member.Identity ? host.Disk : host.Lost;
            if (disk is not null && disk.Id == member.Identity.Storage && counts(disk))
                counted++;
        }

        return Majority.Suffice(counted, all, outgoing ? configuration.CommitQuorum : configuration.IncomingCommitQuorum, isElection);
    }

    /// <summary>A leader has everything that was committed in earlier terms (§3.6.3).</summary>
    private static void LeaderCompleteness(SmallWorld world, RaftReplica replica)
    {
        if (!ReplicaView.Leads(replica))
            return;
        for (var at = 0; at < world.History.Committed; at++)
        {
            var (id, term) = world.History[at];
            if (term >= ReplicaView.Term(replica) || id.Index < ReplicaView.First(replica))
                continue;
            if (id.Index > ReplicaView.Last(replica) || ReplicaView.EntryAt(replica, id.Index).Id != id)
                throw new SafetyViolationException(
                    "leader completeness", $"{replica.Self} leads term {ReplicaView.Term(replica)} without {id}, committed in term {term}");
        }
    }

    /// <summary>Two logs that share an entry share all before it (§3.5).</summary>
    private static void LogMatching(RaftReplica left, RaftReplica right)
    {
        var first = LogIndex.Max(ReplicaView.First(left), ReplicaView.First(right));
        var index = LogIndex.Min(ReplicaView.Last(left), ReplicaView.Last(right));
        var shared = false;
        for (; index >= first; index = index.Previous)
        {
            var (one, other) = (ReplicaView.EntryAt(left, index), ReplicaView.EntryAt(right, index));
            if (one.Id == other.Id && one.Hash != other.Hash)
                throw new SafetyViolationException("log matching", $"{left.Self} and {right.Self} hold different entries {one.Id}");
            if (shared && one.Id != other.Id)
                throw new SafetyViolationException(
                    "log matching", $"{left.Self} has {one.Id} and {right.Self} has {other.Id} below an entry that they share");
            shared |= one.Id == other.Id;
        }
    }

    /// <summary>
    /// Checks that there is one change at a time, that each configuration follows from the previous one, and that the last one in the log
    /// is active (§4.3).
    /// </summary>
    private static void ConfigurationSafety(SmallWorld world, Host host)
    {
        var replica = host.Replica;
        var start = host.Disk.Snapshot;
        var previous = start is not null && start.Id.Index.Next == ReplicaView.First(replica) ? start.Configuration : null;
        var uncommitted = 0;
        for (var index = ReplicaView.First(replica); index <= ReplicaView.Last(replica); index = index.Next)
        {
            var entry = ReplicaView.EntryAt(replica, index);
            if (entry.Kind != EntryKind.Configuration)
                continue;
            var configuration = ConfigurationCodec.TryDecode(entry.Payload.Span)!;
            if (index.Value > world.History.Committed && ++uncommitted > 1)
                throw new SafetyViolationException("one change at a time", $"{replica.Self} has two uncommitted configurations");
            if (previous is not null && !Follows(previous, configuration))
                throw new SafetyViolationException("configuration safety", $"{configuration} cannot follow {previous}");
            previous = configuration;
        }

        var inForce = ReplicaView.Configuration(replica);
        if (previous is not null && inForce?.ToString() != previous.ToString())
            throw new SafetyViolationException(
                "configurations are in force from append", $"{replica.Self} goes by {inForce}, its log ends in {previous}");
    }

    private static bool Follows(Configuration previous, Configuration next)
    {
        if (previous.IsJoint)
            return !next.IsJoint && Voters(next, outgoing: false).SetEquals(Voters(previous, outgoing: false));
        return next.IsJoint
            ? Voters(next, outgoing: true).SetEquals(Voters(previous, outgoing: false))
            : Voters(next, outgoing: false).SetEquals(Voters(previous, outgoing: false));
    }

    private static HashSet<Identity> Voters(Configuration configuration, bool outgoing)
    {
        var voters = new HashSet<Identity>();
        foreach (var member in configuration.Members)
        {
            if (outgoing ? member.IsOutgoingVoter : member.IsIncomingVoter)
                voters.Add(member.Identity);
        }

        return voters;
    }
}
