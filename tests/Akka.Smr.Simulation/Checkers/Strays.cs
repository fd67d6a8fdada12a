using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that a message of another group or epoch, or for another disk, changes nothing, regardless of its content and sender.
/// </summary>
internal static class Strays
{
    /// <summary>Whether a message is not meant for this disk of this group.</summary>
    public static bool IsStray(Envelope envelope, GroupId group, Identity self) => envelope.Group != group || envelope.To != self;

    /// <summary>A replica has received a stray message.</summary>
    public static void OnReceived(int disk, Envelope envelope, in ObservableState before, in ObservableState after)
    {
        if (before != after)
            throw new RuleViolationException(
                nameof(Strays), $"disk {disk} heeds {envelope} of {envelope.Group} for {envelope.To}: '{before}' becomes '{after}'");
    }
}

/// <summary>The parts of a replica's state that a message could change immediately.</summary>
internal readonly record struct ObservableState(RoleKind Role, HardState Hard, Identity Leader, EntryId Last, LogIndex Commit)
{
    /// <summary>Captures a replica's current state.</summary>
    public static ObservableState Of(RaftReplica replica) =>
        new(replica.Role, replica.State.Hard, replica.Leader, replica.LastEntry, replica.CommitIndex);
}
