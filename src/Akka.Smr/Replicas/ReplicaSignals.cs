using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>What a replica tells itself, now or by its timers.</summary>
internal static class ReplicaSignals
{
    /// <summary>The core's deadline is due.</summary>
    public sealed record DeadlineDue : ILocalMessage
    {
        public static DeadlineDue Instance { get; } = new();
    }

    /// <summary>All requests that were in the mailbox have been seen: put them to the core together.</summary>
    public sealed record Flush : ILocalMessage
    {
        public static Flush Instance { get; } = new();
    }

    /// <summary>Time to see whether the write in flight takes too long.</summary>
    public sealed record WatchJournal : ILocalMessage
    {
        public static WatchJournal Instance { get; } = new();
    }

    /// <summary>Time to introduce oneself again.</summary>
    public sealed record IntroduceAgain : ILocalMessage
    {
        public static IntroduceAgain Instance { get; } = new();
    }

    /// <summary>A learner looks whether its leader still speaks to it.</summary>
    public sealed record LookForLeader : ILocalMessage
    {
        public static LookForLeader Instance { get; } = new();
    }

    /// <summary>Time for the configuration to say where members are that have moved.</summary>
    public sealed record CorrectAddresses : ILocalMessage
    {
        public static CorrectAddresses Instance { get; } = new();
    }

    /// <summary>A leader looks whether all members can read the limits of sessions by now.</summary>
    public sealed record AgreeOnSessions : ILocalMessage
    {
        public static AgreeOnSessions Instance { get; } = new();
    }

    /// <summary>It may be time for one of the state machine's timers.</summary>
    public sealed record TimerDue : ILocalMessage
    {
        public static TimerDue Instance { get; } = new();
    }

    /// <summary>A leader looks whether all members can run a newer version of the state machine by now.</summary>
    public sealed record LookAtVersions : ILocalMessage
    {
        public static LookAtVersions Instance { get; } = new();
    }

    /// <summary>A leader looks how far the group has come with its backup.</summary>
    public sealed record GoOnRestoring : ILocalMessage
    {
        public static GoOnRestoring Instance { get; } = new();
    }

    /// <summary>Some of what the group has published may be old enough to go.</summary>
    public sealed record TrimFeed : ILocalMessage
    {
        public static TrimFeed Instance { get; } = new();
    }

    /// <summary>The rest after a fault is over.</summary>
    public sealed record BeginAnew : ILocalMessage
    {
        public static BeginAnew Instance { get; } = new();
    }

    /// <summary>A member's connection was lost a moment ago, at this time; there is one more look after the first.</summary>
    public sealed record HintDue(MemberId Member, TimeSpan LostAt, bool IsLast = false) : ILocalMessage;

    /// <summary>Nothing was applied for as long as somebody wanted to wait for it.</summary>
    public sealed record WaitedEnough(IActorRef Asker, AwaitIndex Question) : ILocalMessage;

    /// <summary>Time to ask nodes outside the group which group lives there under its name.</summary>
    public sealed record LookAround : ILocalMessage
    {
        public static LookAround Instance { get; } = new();
    }

    /// <summary>Somebody is to be added at this address, and may not have said yet who it is: time to ask again, or to give up.</summary>
    public sealed record StillAdding(ChangeMembership Change, Address Address, IActorRef Asker, TimeSpan GiveUpAt) : ILocalMessage;
}
