using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Raft.Snapshots;
using CsCheck;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Smr.Raft.Tests.Parsers;

/// <summary>Generators of the core's values.</summary>
internal static class CoreValues
{
    public static Gen<EntryId> EntryIds { get; } =
        Gen.Select(Natural, Natural, static (index, term) => new EntryId(new LogIndex(index + 1), new Term(term)));

    public static Gen<Entry> Entries { get; } = Gen.Select(
        EntryIds, Gen.Byte[0, 16], Gen.Long, Gen.Long, Bytes,
        static (id, kind, time, utc, payload) => new Entry(id, new EntryKind(kind), time, utc, payload));

    public static Gen<Identity> Identities { get; } =
        Gen.Select(Gen.Long, Gen.Long, static (member, storage) => new Identity(new MemberId(member), new StorageId(storage)));

    public static Gen<GroupId> Groups { get; } = Gen.Select(Gen.Guid, Gen.Int[0, 1000], static (id, epoch) => new GroupId(id, epoch));

    private static Gen<Member[]> Members { get; } = Gen.Select(
            Identities, Gen.Enum<MemberRole>(), Gen.Enum<MemberKind>(), Gen.Byte[0, Member.MaxPriority], Text,
            static (identity, role, kind, priority, address) => new Member(identity, role, kind, priority, address))
        .Array[0, 4].Select(static members => members.DistinctBy(static member => member.Identity).ToArray());

    private static Gen<LeaseTerms?> Leases { get; } =
        Gen.Select(Natural, Natural, static (duration, drift) => new LeaseTerms(new TimeSpan(duration), new TimeSpan(drift))).Null(0.5);

    private static Gen<SessionOptions?> SessionLimits { get; } = Gen.Int[1, 1000].Array[6].Select(static limits => new SessionOptions
    {
        MaxSessions = limits[0],
        WindowCommands = limits[1],
        ExpireAfter = TimeSpan.FromSeconds(limits[2]),
        MaxReplyBytes = limits[3],
        MaxNameBytes = limits[4],
        MaxExpiredNames = limits[5],
    }).Null(0.5);

    private static Gen<MembershipIntent?> Intents { get; } = Gen.Select(
        Members, Leases, SessionLimits, static (members, lease, limits) =>
            new MembershipIntent(members, lease) { Sessions = limits }).Null(0.5);

    public static Gen<Membership.Configuration> Configurations { get; } = Gen.Select(
        Members, Leases, Intents, SessionLimits,
        static (members, lease, intent, limits) => Membership.Configuration.Create(members, lease, intent, limits));

    public static Gen<SnapshotMeta> Snapshots { get; } = Gen.Select(
        Groups, EntryIds, Configurations, Natural, Gen.Long, Natural, Gen.ULong,
        static (group, id, configuration, time, writer, length, digest) =>
            new SnapshotMeta(group, id, configuration, id.Index, time, new StorageId(writer), length, digest));

    /// <summary>Consecutive entries after an entry.</summary>
    public static Gen<Entry[]> EntriesAfter(EntryId before) => Entries.Array[0, 3].Select(entries => entries.Select((entry, i) => new Entry(
        before with { Index = new LogIndex(before.Index.Value + 1 + i) },
            entry.Kind, entry.ClusterTimeTicks, entry.UtcTicks, entry.Payload)).ToArray());

    public static byte[] Encode(Entry entry)
    {
        var bytes = new byte[EntryCodec.SizeOf(entry)];
        EntryCodec.Write(entry, bytes);
        return bytes;
    }
}
