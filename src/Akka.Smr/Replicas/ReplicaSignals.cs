using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>The messages that a replica sends to itself, directly or through timers.</summary>
internal static class ReplicaSignals
{
    /// <summary>The core's deadline is due.</summary>
    public sealed record DeadlineDue : ILocalMessage
    {
        public static DeadlineDue Instance { get; } = new();
    }

    /// <summary>All requests that were in the mailbox have been received. Pass them to the core as one batch.</summary>
    public sealed record Flush : ILocalMessage
    {
        public static Flush Instance { get; } = new();
    }

    /// <summary>Take the next step of the switch to decisions.</summary>
    public sealed record CheckDecisionSwitch : ILocalMessage
    {
        public static CheckDecisionSwitch Instance { get; } = new();
    }

    /// <summary>End the incarnation, whose leadership was handed over because of the described handler.</summary>
    public sealed record RestartStuckMachine(string Description) : ILocalMessage;

    /// <summary>Check whether the journal write in flight is taking too long.</summary>
    public sealed record CheckJournalStall : ILocalMessage
    {
        public static CheckJournalStall Instance { get; } = new();
    }

    /// <summary>Store the commit index, if no record has done so since the last command.</summary>
    public sealed record RecordCommit : ILocalMessage
    {
        public static RecordCommit Instance { get; } = new();
    }

    /// <summary>Send the bootstrap hello again.</summary>
    public sealed record ResendHello : ILocalMessage
    {
        public static ResendHello Instance { get; } = new();
    }

    /// <summary>On a learner: check whether the leader is still in contact.</summary>
    public sealed record CheckLeaderContact : ILocalMessage
    {
        public static CheckLeaderContact Instance { get; } = new();
    }

    /// <summary>Record the new addresses of moved members in the configuration.</summary>
    public sealed record CorrectAddresses : ILocalMessage
    {
        public static CorrectAddresses Instance { get; } = new();
    }

    /// <summary>On the leader: check whether all members can read session limits by now.</summary>
    public sealed record AgreeOnSessions : ILocalMessage
    {
        public static AgreeOnSessions Instance { get; } = new();
    }

    /// <summary>One of the state machine's timers may be due.</summary>
    public sealed record TimerDue : ILocalMessage
    {
        public static TimerDue Instance { get; } = new();
    }

    /// <summary>On the leader: check whether all members can run a newer state machine version by now.</summary>
    public sealed record CheckVersions : ILocalMessage
    {
        public static CheckVersions Instance { get; } = new();
    }

    /// <summary>On the leader: continue the restore from a backup.</summary>
    public sealed record ContinueRestore : ILocalMessage
    {
        public static ContinueRestore Instance { get; } = new();
    }

    /// <summary>Some published events may be old enough to trim.</summary>
    public sealed record TrimFeed : ILocalMessage
    {
        public static TrimFeed Instance { get; } = new();
    }

    /// <summary>The backoff after a fault has ended.</summary>
    public sealed record RestartIncarnation : ILocalMessage
    {
        public static RestartIncarnation Instance { get; } = new();
    }

    /// <summary>The grace period after the loss of a member's connection has ended. The first check is followed by one more.</summary>
    public sealed record HintDue(MemberId Member, TimeSpan LostAt, bool IsLast = false) : ILocalMessage;

    /// <summary>A long poll for the applied index has timed out.</summary>
    public sealed record IndexWaitExpired(IActorRef ReplyTo, AwaitIndex Request) : ILocalMessage;

    /// <summary>Probe nodes outside the group for another group with the same name.</summary>
    public sealed record ProbeForDuplicateGroups : ILocalMessage
    {
        public static ProbeForDuplicateGroups Instance { get; } = new();
    }

    /// <summary>A member that is being added may not have reported its identity yet. Ask again, or give up.</summary>
    public sealed record PendingAddition(ChangeMembership Change, Address Address, IActorRef ReplyTo, TimeSpan Deadline) : ILocalMessage;
}
