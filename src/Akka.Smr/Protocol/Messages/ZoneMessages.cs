using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// A replica's zone and its fitness for reads and for leadership. It is part of a <see cref="GroupDescription"/>, which all versions
/// answer. A replica without zone settings omits it, like a version without zones.
/// </summary>
/// <param name="Member">The reporting member.</param>
/// <param name="Zone">Its zone; empty for none.</param>
/// <param name="LeaderZone">Its <c>leader-zone</c>; empty for none.</param>
internal sealed record ZoneReport(Identity Member, string Zone, string LeaderZone)
{
    /// <summary>True for a healthy member that has a state and is not shutting down.</summary>
    public bool ServesReads { get; init; }

    /// <summary>True if the member serves reads, knows its leader, has all events and can take snapshots.</summary>
    public bool MayLead { get; init; }

    /// <summary>The member's current term.</summary>
    public long Term { get; init; }

    /// <summary>The last log index that the member has applied.</summary>
    public long AppliedIndex { get; init; }

    /// <summary>The time since the replica last started.</summary>
    public TimeSpan Uptime { get; init; }

    /// <summary>The term in which an operator has just asked this member to transfer leadership; zero for none.</summary>
    public long TransferredTerm { get; init; }
}

/// <summary>From a region to a local replica: narrows the choice of a leader within <c>leader-zone</c>.</summary>
/// <param name="Preferred">The name of the member that should lead; null if any member in the zone may.</param>
/// <param name="Excluded">The names of the members that must not be given leadership.</param>
internal sealed record LeaderPreference(string? Preferred, IReadOnlyList<string> Excluded) : ILocalMessage
{
    public static LeaderPreference None { get; } = new(null, []);
}
