using Akka.Event;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// Announces the identity of a replica with empty storage. It is sent repeatedly to all members with which the replica is to bootstrap.
/// </summary>
/// <param name="GroupName">The group's name.</param>
/// <param name="Self">The replica's member id, storage id and address.</param>
/// <param name="MayBootstrap">True if the replica may take part in a bootstrap; false if it waits to be added.</param>
/// <param name="Group">
/// The group to which its storage belongs, because the replica is a member, was removed, or was told that the group exists; the default for
/// none. The replica ignores any other group.
/// </param>
internal sealed record BootstrapHello(string GroupName, Member Self, bool MayBootstrap, GroupId Group) : ISmrMessage, IDeadLetterSuppression
{
    /// <summary>
    /// The highest feature level that the replica can read, whether or not its node holds a lower one; zero from the preview.
    /// </summary>
    public int SupportedVersion { get; init; } = EntryCodec.Version;

    /// <summary>True if the replica has a restore setting for the group, so that no empty group may be founded with it.</summary>
    public bool Restores { get; init; }

    /// <summary>The id of the backup that the replica's <c>restore-from</c> names; empty if it has none or cannot read it.</summary>
    public string BackupId { get; init; } = "";

    /// <inheritdoc cref="GroupSettings.RestoreAt" />
    public long RestoreAt { get; init; }

    /// <summary><see cref="GroupSettings.RestoreAtTime"/> as text in UTC; empty for none.</summary>
    public string RestoreAtTime { get; init; } = "";

    /// <inheritdoc cref="GroupSettings.RestoreRevision" />
    public long RestoreRevision { get; init; }

    /// <summary>Identifies the members that a new shard expects, if its region may replace one of them; otherwise zero.</summary>
    public ulong MembersHash { get; init; }

    /// <summary>In the answer of a replica that has stopped as a copy: the address of the member. Otherwise null.</summary>
    public string? MemberAt { get; init; }

    /// <summary>Returns true if the sender has this identity, and has not stopped as a copy.</summary>
    public bool IsFrom(Identity member) => Self.Identity == member && MemberAt is null;

    /// <summary>Returns true if the sender has this member's name, and has yet to read its storage id.</summary>
    public bool MayBeFrom(Identity member) => Self.Identity == (member with { Storage = default });
}

/// <summary>
/// The initial configuration of the group: the reply to a <see cref="BootstrapHello"/> from a member of that configuration.
/// </summary>
internal sealed record BootstrapCompleted(string GroupName, SnapshotMeta Founding) : ISmrMessage;

/// <summary>
/// Tells a replica that the group exists and does not know its storage id, so it must be added as a new member. It also tells a replica of
/// an earlier epoch that its group has a successor.
/// </summary>
/// <param name="GroupName">The group's name.</param>
/// <param name="Group">The group's id.</param>
/// <param name="RemovedAt">
/// For a former member: the index of the committed configuration that excludes it. Zero in the reply to a <see cref="BootstrapHello"/>.
/// </param>
internal sealed record GroupExists(string GroupName, GroupId Group, LogIndex RemovedAt) : ISmrMessage
{
    /// <summary>True if the replica is a member after all: the group was founded from a state, which the replica has yet to get.</summary>
    public bool IsMember { get; init; }

    /// <summary>For a replica that the sender refuses as a copy: the address at which the sender has that member. Otherwise null.</summary>
    public string? MemberAt { get; init; }

    /// <summary>The index of the sender's configuration if that has <see cref="MemberAt"/>; otherwise zero.</summary>
    public LogIndex RecordedAt { get; init; }

    /// <summary>For a former member: the sender's last committed entry. Otherwise the default.</summary>
    public EntryId Committed { get; init; }

    /// <summary>For a former member: the terms of the sender's log, with which it compares its own.</summary>
    public LogLineage Lineage { get; init; } = LogLineage.Unknown;

    /// <summary>For a replica of an earlier epoch that is being added: the group's forks. Otherwise null.</summary>
    public LogAncestry? Ancestry { get; init; }
}

/// <summary>
/// Asks the replica at an address for its <see cref="BootstrapHello"/>. A member can be added to a configuration only with its storage id.
/// </summary>
internal sealed record GetIdentity(string GroupName) : ISmrMessage
{
    /// <summary>True if the sender checks whether a member is still at this address. A replica then answers in any state.</summary>
    public bool IsAddressCheck { get; init; }

    /// <summary>The member that the sender is a stopped copy of, which needs no answer; otherwise null.</summary>
    public Member? Copy { get; init; }

    /// <summary>With <see cref="Copy"/>: the address of that member.</summary>
    public string? MemberAt { get; init; }
}

/// <summary>
/// Asks a cluster node that is not a member for the id of its group with the same name. It carries the sender's group id, so both sides can
/// detect a duplicate group.
/// </summary>
/// <param name="GroupName">The group's name.</param>
/// <param name="Group">The sender's group id.</param>
/// <param name="Member">The sender's member name.</param>
internal sealed record GetGroupId(string GroupName, GroupId Group, string Member) : ISmrMessage, IDeadLetterSuppression;

/// <summary>The answer to a <see cref="GetGroupId"/>.</summary>
/// <param name="GroupName">The group's name.</param>
/// <param name="Group">The id of the replica's group; the default if its storage is empty or it waits to be added.</param>
/// <param name="Member">The replica's name.</param>
internal sealed record GroupIdResponse(string GroupName, GroupId Group, string Member) : ISmrMessage;
