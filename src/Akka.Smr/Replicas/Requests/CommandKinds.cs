using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Replicas.Requests;

/// <summary>Chooses the newest variant of a command's entry that every replica can apply.</summary>
internal static class CommandKinds
{
    /// <summary>True if the leader logs strict entries. The first one also waits for the standby, whose replicas are not members.</summary>
    public static bool AreStrict(IReplicaIncarnation leader) => leader.Core.CommonVersion >= EntryCodec.StrictVersion
        && (leader.Core.VersionSeen >= EntryCodec.StrictVersion || leader.Host.OtherSiteReads(EntryCodec.StrictVersion));

    /// <summary>Like <see cref="AreStrict"/>, but first tells the core if the group's id shows the version of silent members.</summary>
    public static bool LearnsOfUpgrade(IReplicaIncarnation leader)
    {
        if (leader.Core.VersionSeen < EntryCodec.StrictVersion && GroupOrigin.IsUpgraded(leader.Core.Group)
            && leader.Host.OtherSiteReads(EntryCodec.StrictVersion))
            leader.Step(Input.VersionUsed(EntryCodec.StrictVersion));
        return AreStrict(leader);
    }

    /// <summary>See <see cref="GroupStatus.FormatWarning"/>.</summary>
    public static string? DescribeWaitForStandby(IReplicaIncarnation leader) =>
        leader.Core.CommonVersion >= EntryCodec.StrictVersion && !AreStrict(leader)
            ? "The group writes the formats of version 1.1.0, which omit unset members, until these nodes of the standby have answered "
                + $"with 1.2.0 or later: {string.Join(", ", leader.Host.OtherNodesBefore(EntryCodec.StrictVersion))}. Start or upgrade "
                + "them, or remove them from akka.smr.site.nodes."
            : null;

    /// <summary>
    /// Returns the reason to refuse idempotency keys for a replica that cannot object itself, or null. A member that does not read vetted
    /// entries would skip the command, and an older standby would stop at it. A node that is merely down does not block keys.
    /// </summary>
    public static string? ObjectionToKeys(IReplicaIncarnation leader) => AreStrict(leader)
        || (leader.Core.CommonVersion >= EntryCodec.VettedVersion && !leader.Host.OtherSiteReportsLessThan(EntryCodec.StrictVersion))
            ? null
            : KeyedPayload.NeedsUpgrade;

    /// <summary>Returns the reason why the replicas' versions rule out a message in a decision, or null.</summary>
    public static string? ObjectionTo(in RequiredMessage message, IReplicaIncarnation leader) =>
        !message.NeedsKeys ? null
        : leader.Core.HasMemberBefore(EntryCodec.StrictVersion) ? KeyedPayload.NeedsUpgrade
        : ObjectionToKeys(leader);

    /// <summary>Returns the reason why the replicas' versions rule out a command, or null.</summary>
    public static string? ObjectionTo(object? command, bool hasKey, IReplicaIncarnation leader) =>
        hasKey ? ObjectionToKeys(leader)
        : command is IVersionedCommand { NeedsUpgradedReplicas: true } && !AreStrict(leader) ? KeyedPayload.NeedsUpgrade
        : null;

    /// <summary>Returns a request's payload with its stamp, if it has one.</summary>
    public static ReadOnlyMemory<byte> WithStamp(in Request request) =>
        !request.Order.IsNone && request.Kind == EntryKind.SessionCommand && SessionCommand.TryDecode(request.Payload, out var command)
            ? (command with { Order = request.Order }).Encode()
            : request.Payload;

    /// <summary>Removes the stamp, for a log that replicas before 1.2.0 may read.</summary>
    public static Proposal WithoutStamp(in Proposal proposal) =>
        proposal.Kind == EntryKind.SessionCommand && SessionCommand.TryDecode(proposal.Payload, out var command) && !command.Order.IsNone
            ? proposal with { Payload = (command with { Order = default }).Encode() }
            : proposal;

    public static EntryKind NewestOf(EntryKind kind, IReplicaIncarnation leader) =>
        AreStrict(leader) ? StrictOf(kind, leader) : leader.Core.CommonVersion >= EntryCodec.CheckedVersion ? kind.Checked : kind;

    /// <summary>Returns the strict variant that records whether this leader's settings tolerate a loss in the command's outputs.</summary>
    public static EntryKind StrictOf(EntryKind kind, IReplicaIncarnation leader) =>
        leader.Host.Settings.LossyState == LossyStateHandling.Warn
        || UserJson.Of(leader.Host.Context.System.Serialization).HasLegacyDefaults
            ? kind.Tolerant
            : kind.Strict;
}
