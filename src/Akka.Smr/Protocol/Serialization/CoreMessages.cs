using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime.Protobuf;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Converts between generated protobuf messages and the core's groups, identities, positions, lease parameters, session limits and
/// snapshots.
/// </summary>
internal static class CoreMessages
{
    public static Proto.Group ToProto(this GroupId group) => new()
    {
        Id = group.Id == Guid.Empty ? ByteString.Empty : ByteString.CopyFrom(group.Id.ToByteArray(bigEndian: true)),
        Epoch = (ulong)group.Epoch,
    };

    /// <summary>Returns the default if the field is absent.</summary>
    public static GroupId ToCore(this Proto.Group? group) =>
        group is null ? default : new GroupId(group.Id.IsEmpty ? Guid.Empty : CoreFields.GuidOf(group.Id.Span), Count(group.Epoch));

    public static Proto.Identity ToProto(this Identity identity) => new()
    {
        Member = (ulong)identity.Member.Value,
        Storage = (ulong)identity.Storage.Value,
    };

    /// <summary>Returns the default if the field is absent.</summary>
    public static Identity ToCore(this Proto.Identity? identity) =>
        identity is null ? default : new Identity(new MemberId((long)identity.Member), new StorageId((long)identity.Storage));

    public static Proto.LeaseTerms ToProto(this LeaseTerms terms) => new()
    {
        DurationTicks = (ulong)terms.Duration.Ticks,
        MaxDriftTicks = (ulong)terms.MaxDrift.Ticks,
    };

    /// <summary>Returns null, meaning that leases are disabled, if the field is absent.</summary>
    public static LeaseTerms? ToCore(this Proto.LeaseTerms? terms) =>
        terms is null
            ? null
            : new LeaseTerms(TimeSpan.FromTicks(Count(terms.DurationTicks)), TimeSpan.FromTicks(Count(terms.MaxDriftTicks)));

    public static Proto.SessionLimits ToProto(this SessionOptions limits) => new()
    {
        MaxSessions = (uint)limits.MaxSessions,
        WindowCommands = (uint)limits.WindowCommands,
        MaxReplyBytes = (uint)limits.MaxReplyBytes,
        ExpireAfterTicks = (ulong)limits.ExpireAfter.Ticks,
        MaxNameBytes = (uint)limits.MaxNameBytes,
        MaxExpiredNames = (uint)limits.MaxExpiredNames,
    };

    /// <summary>Returns null, meaning that the group has no replicated limits, if the field is absent.</summary>
    public static SessionOptions? ToCore(this Proto.SessionLimits? limits) => limits is null ? null : new SessionOptions
    {
        MaxSessions = Small(limits.MaxSessions, int.MaxValue),
        WindowCommands = Small(limits.WindowCommands, int.MaxValue),
        MaxReplyBytes = Small(limits.MaxReplyBytes, int.MaxValue),
        ExpireAfter = TimeSpan.FromTicks(Count(limits.ExpireAfterTicks)),
        MaxNameBytes = Small(limits.MaxNameBytes, int.MaxValue),
        MaxExpiredNames = Small(limits.MaxExpiredNames, int.MaxValue),
    };

    public static Proto.Snapshot ToProto(this SnapshotMeta snapshot) => new()
    {
        Group = snapshot.Group.ToProto(),
        Id = new Proto.Position { Index = (ulong)snapshot.Id.Index.Value, Term = (ulong)snapshot.Id.Term.Value },
        Configuration = UnsafeByteOperations.UnsafeWrap(ConfigurationCodec.Encode(snapshot.Configuration)),
        ConfigurationIndex = (ulong)snapshot.ConfigurationIndex.Value,
        ClusterTimeTicks = snapshot.ClusterTimeTicks,
        Creator = (ulong)snapshot.Creator.Value,
        Length = (ulong)snapshot.Length,
        Digest = snapshot.Digest,
        Lineage = { snapshot.Lineage.Starts.ToArray().Select(ToProto) },
    };

    public static SnapshotMeta ToCore(this Proto.Snapshot snapshot) => new(
        snapshot.Group.ToCore(),
        snapshot.Id is { } id ? new EntryId(new LogIndex(Count(id.Index)), new Term(Count(id.Term))) : default,
        ConfigurationCodec.TryDecode(snapshot.Configuration.Span)
            ?? throw ProtoReader.Malformed("a snapshot's configuration is missing, or can't be read"),
        new LogIndex(Count(snapshot.ConfigurationIndex)),
        snapshot.ClusterTimeTicks,
        new StorageId((long)snapshot.Creator),
        Count(snapshot.Length),
        snapshot.Digest)
    {
        Lineage = ToLineage(snapshot.Lineage),
    };

    public static LogLineage ToLineage(IEnumerable<Proto.TermStart> starts) =>
        LogLineage.TryCreate([.. starts.Select(ToCore)]) ?? throw ProtoReader.Malformed("the terms of a log do not ascend");

    public static Proto.TermStart ToProto(EntryFingerprint start) =>
        new() { Index = (ulong)start.Id.Index.Value, Term = (ulong)start.Id.Term.Value, Hash = start.TermHash };

    public static EntryFingerprint ToCore(Proto.TermStart start) =>
        new(new EntryId(new LogIndex(Count(start.Index)), new Term(Count(start.Term))), start.Hash);
}
