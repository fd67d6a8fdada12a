using System.Text.Json.Serialization;
using Akka.Event;

namespace Akka.Smr.Protocol.Sites;

/// <summary>The state of the third site's group, which is also its snapshot and the reply to each of its requests.</summary>
internal sealed record LeaseState : ISmrMessage
{
    /// <summary>The latest record that was claimed. Its primary is the holder. Null if no site has claimed the lease.</summary>
    public SiteRecord? Record { get; init; }

    /// <summary>Identifies the change to this holder, also among groups that were wiped and bootstrapped again.</summary>
    public Guid Claim { get; init; }

    /// <summary>The longest duration that a node of the holder has claimed.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>The <see cref="Duration"/> of the previous holder.</summary>
    public TimeSpan PreviousDuration { get; init; }

    /// <summary>True if the previous holder served only under the lease.</summary>
    public bool WasPreviousLeased { get; init; }

    /// <summary>True once the previous holder's leases have ended. From then on, reading this state renews the holder's lease.</summary>
    public bool IsSettled { get; init; }

    /// <summary>No promotion may rely on terms of this or an earlier version.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long RetiredVersion { get; init; }
}

/// <summary>The query for the <see cref="LeaseState"/>.</summary>
internal sealed record GetLeaseState : ISmrMessage;

/// <summary>Makes a record's primary the holder, unless the group has a later record. It is idempotent.</summary>
internal sealed record ClaimLease(SiteRecord Record, TimeSpan Duration) : ISmrMessage;

/// <summary>States that a node has waited out the previous holder's leases since it first saw this claim. It is idempotent.</summary>
internal sealed record SettleLease(Guid Claim) : ISmrMessage;

/// <summary>Raises <see cref="LeaseState.RetiredVersion"/>. It is idempotent.</summary>
internal sealed record RetireLeaseTerms(long Version) : ISmrMessage;

/// <summary>Asks a node of the standby for a lease, or a node of the sender's site for the rest of its own.</summary>
/// <param name="Round">Identifies the time at which it was sent.</param>
/// <param name="Target">The sender's number for the receiver.</param>
/// <param name="Site">The sender's site.</param>
/// <param name="Term">The term of the sender's record.</param>
internal sealed record LeaseRequest(long Round, int Target, string Site, long Term) : ISmrMessage, IDeadLetterSuppression;

/// <summary>Grants a <see cref="LeaseRequest"/>. A refusal is not answered.</summary>
/// <param name="Round">The request's round.</param>
/// <param name="Target">The request's target.</param>
/// <param name="Length">The length of the lease, counted from the time at which the request was sent.</param>
internal sealed record LeaseGrant(long Round, int Target, TimeSpan Length) : ISmrMessage, IDeadLetterSuppression
{
    /// <summary>From a node of the requester's own site: the version of the terms under which it got the lease.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Version { get; init; }
}
