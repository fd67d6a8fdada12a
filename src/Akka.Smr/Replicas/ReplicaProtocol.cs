using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>
/// To a replica: it is no longer a member, and its node continues without it. Its stored data remains until it is erased.
/// </summary>
internal sealed record DeactivateReplica : ILocalMessage
{
    public static DeactivateReplica Instance { get; } = new();

    /// <summary>True if it is still a member, but its node is not sure to hold its slot.</summary>
    public bool IsSuspension { get; init; }
}

/// <summary>To a deactivated replica: it is to become a member again.</summary>
/// <param name="Settings">The completed and validated settings.</param>
internal sealed record ReactivateReplica(GroupSettings Settings) : ILocalMessage;

/// <summary>To a shard's replica: the shard has never been bootstrapped; see <see cref="GroupSettings.AwaitsPlan"/>.</summary>
internal sealed record AllowBootstrap : ILocalMessage;

/// <summary>To a replica: member addresses that are more recent than the list that it started with.</summary>
internal sealed record UpdateMemberAddresses(IReadOnlyList<MemberAddress> Members) : ILocalMessage;
