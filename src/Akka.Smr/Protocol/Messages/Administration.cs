using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Protocol.Messages;

/// <summary>Asks a replica for its <see cref="StatusReport"/>.</summary>
internal sealed record GetStatus : ISmrMessage
{
    public static GetStatus Instance { get; } = new();
}

/// <summary>Asks a replica for its <see cref="DigestAnswer"/> at its applied index.</summary>
internal sealed record GetDigest : ISmrMessage
{
    public static GetDigest Instance { get; } = new();
}

/// <summary>The answer to <see cref="GetStatus"/>.</summary>
internal sealed record StatusReport(GroupStatus Status) : ISmrMessage;

/// <summary>The answer to <see cref="GetDigest"/>.</summary>
internal sealed record DigestAnswer(StateDigest Digest) : ISmrMessage;

/// <summary>Asks a replica to describe the entries that it still holds in a range, at most a thousand at a time.</summary>
internal sealed record GetLog(LogIndex From, LogIndex To) : ISmrMessage;

/// <summary>The answer to <see cref="GetLog"/>.</summary>
internal sealed record LogDescription(IReadOnlyList<LogLine> Lines) : ISmrMessage;

/// <summary>Asks the leader to hand over. <paramref name="To"/> is a member's name, or empty for whoever suits best.</summary>
internal sealed record TransferLeadership(string To) : ISmrMessage;

/// <summary>Asks a replica for a snapshot now.</summary>
internal sealed record DemandSnapshot : ISmrMessage
{
    public static DemandSnapshot Instance { get; } = new();
}

/// <summary>Asks the leader for another membership.</summary>
internal sealed record ChangeMembership(MembershipStep Step, string Name, string Address) : ISmrMessage
{
    /// <summary>Of <see cref="MembershipStep.ChangePriority"/>.</summary>
    public long Priority { get; init; }

    /// <summary>Makes the change even if it leaves no live majority.</summary>
    public bool Force { get; init; }
}

/// <summary>The steps of membership that an operator takes.</summary>
internal enum MembershipStep : byte
{
    /// <summary>A voter, after it has caught up as a learner.</summary>
    Add = 0,

    /// <summary>A member that receives the log and does not count.</summary>
    AddLearner = 1,

    /// <summary>A learner becomes a voter.</summary>
    Promote = 2,

    /// <summary>The member leaves.</summary>
    Remove = 3,

    /// <summary>A voter without data, likewise after it has caught up.</summary>
    AddWitness = 4,

    /// <summary>Another priority for a member.</summary>
    ChangePriority = 5,
}

/// <summary>Asks the leader for other terms of lease reads, or, with null, for none.</summary>
internal sealed record ChangeLease(LeaseTerms? Terms) : ISmrMessage;

/// <summary>Asks the leader for other limits of sessions.</summary>
internal sealed record ChangeSessions(SessionOptions Limits) : ISmrMessage;

/// <summary>How an administrative request ended.</summary>
/// <param name="Succeeded">Whether it is done.</param>
/// <param name="IsUnknown">Whether nobody here knows if it will be.</param>
/// <param name="Error">A sentence, if it is not done.</param>
/// <param name="Leader">The address of the leader's node, as far as known: ask there, if this replica does not lead.</param>
internal sealed record AdministrationDone(bool Succeeded, bool IsUnknown, string Error, string? Leader) : ISmrMessage
{
    /// <summary>Part of the <see cref="Error"/> of a membership change that would succeed if it were forced.</summary>
    public const string NoLiveMajority = "it would leave no live majority";

    /// <summary>Whether it was certainly not begun, for a reason that passes: it is worth asking again, the leader if one is named.</summary>
    public bool TryAgain { get; init; }
}

/// <summary>A replica tells its peers the digest of its state at an index that is a multiple of the interval agreed on in the settings.</summary>
internal sealed record DigestReport(string Member, LogIndex Applied, ReadOnlyMemory<byte> Chain) : ISmrMessage;

/// <summary>Asks a replica for the next part of a backup.</summary>
/// <param name="Place">What the part before has named as the next place; empty for the first.</param>
internal sealed record ReadBackup(ReadOnlyMemory<byte> Place) : ISmrMessage;

/// <summary>The answer to <see cref="ReadBackup"/>.</summary>
/// <param name="Bytes">Of the backup.</param>
/// <param name="Next">Where it goes on; empty at its end.</param>
/// <param name="Address">The node that goes on with it.</param>
/// <param name="Index">The last index that belongs to it.</param>
internal sealed record BackupPart(ReadOnlyMemory<byte> Bytes, ReadOnlyMemory<byte> Next, string Address, long Index) : ISmrMessage;

/// <summary>Asks the leader of a restored group to let timers, and calls to the outside, go on.</summary>
internal sealed record ResumeScheduledWork : ISmrMessage
{
    public static ResumeScheduledWork Instance { get; } = new();
}
