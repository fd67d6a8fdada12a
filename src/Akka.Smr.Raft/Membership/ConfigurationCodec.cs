using System.Buffers.Binary;
using System.Text;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Raft.Membership;

/// <summary>
/// The binary format of a configuration, in entries and in snapshots. A reader rejects unknown versions. Version 2 adds session limits
/// after each set of lease parameters, and is written only if there are session limits. Version 3 ends with the active and
/// the intended commit quorum, and is written only if there is one.
/// </summary>
internal static class ConfigurationCodec
{
    private const byte InitialVersion = 1;
    private const byte WithSessions = 2;
    private const byte WithCommitQuorum = EntryCodec.CommitQuorumFormat;

    /// <summary>Encodes a configuration.</summary>
    public static byte[] Encode(Configuration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        var writer = new Writer();
        var version = configuration.HasCommitQuorum ? WithCommitQuorum
            : configuration.Sessions is null && configuration.Intent?.Sessions is null ? InitialVersion
            : WithSessions;
        writer.Byte(version);
        writer.Members(configuration.Members);
        writer.Lease(configuration.Lease);
        if (version >= WithSessions)
            writer.Sessions(configuration.Sessions);
        writer.Byte(configuration.Intent is null ? (byte)0 : (byte)1);
        if (configuration.Intent is { } intent)
        {
            writer.Members([.. intent.Members]);
            writer.Lease(intent.Lease);
            if (version >= WithSessions)
                writer.Sessions(intent.Sessions);
        }

        if (version == WithCommitQuorum)
        {
            writer.Byte((byte)configuration.CommitQuorum);
            writer.Byte((byte)configuration.Intended.CommitQuorum);
        }

        return writer.ToArray();
    }

    /// <summary>Decodes a configuration. Returns null if the bytes are not a valid one.</summary>
    public static Configuration? TryDecode(ReadOnlySpan<byte> bytes)
    {
        var reader = new Reader(bytes);
        var version = reader.Byte();
        if (version is not (InitialVersion or WithSessions or WithCommitQuorum))
            return null;
        var members = reader.Members();
        var lease = reader.Lease();
        var sessions = version >= WithSessions ? reader.Sessions() : null;
        MembershipIntent? intent = null;
        if (reader.Byte() == 1)
            intent = new MembershipIntent(
                reader.Members(), reader.Lease())
            { Sessions = version >= WithSessions ? reader.Sessions() : null };
        var (quorum, intended) = version == WithCommitQuorum ? (reader.Byte(), reader.Byte()) : default;
        if (!QuorumSizes.IsValid(Configuration.MaxVoters, quorum) || !QuorumSizes.IsValid(Configuration.MaxVoters, intended))
            return null;
        if (intent is not null)
            intent = intent with { CommitQuorum = intended };
        if (sessions is { AreValid: false } || intent?.Sessions is { AreValid: false })
            return null;
        if (reader.Failed || !reader.AtEnd || members.Count > Configuration.MaxMembers)
            return null;

        for (var i = 1; i < members.Count; i++)
        {
            for (var j = 0; j < i; j++)
            {
                if (members[i].Identity == members[j].Identity)
                    return null;
            }
        }

        return Configuration.Create(members, lease, intent, sessions).WithCommitQuorum(quorum);
    }

    private sealed class Writer
    {
        private readonly List<byte> _bytes = [];

        public byte[] ToArray() => [.. _bytes];

        public void Byte(byte value) => _bytes.Add(value);

        public void Members(ReadOnlySpan<Member> members)
        {
            Byte((byte)members.Length);
            foreach (var member in members)
            {
                Long(member.Identity.Member.Value);
                Long(member.Identity.Storage.Value);
                Byte((byte)member.Role);
                Byte((byte)member.Kind);
                Byte(member.Priority);
                var address = Encoding.UTF8.GetBytes(member.Address);
                Long(address.Length);
                _bytes.AddRange(address);
            }
        }

        public void Lease(LeaseTerms? lease)
        {
            Byte(lease is null ? (byte)0 : (byte)1);
            if (lease is null)
                return;
            Long(lease.Duration.Ticks);
            Long(lease.MaxDrift.Ticks);
        }

        public void Sessions(SessionOptions? sessions)
        {
            Byte(sessions is null ? (byte)0 : (byte)1);
            if (sessions is null)
                return;
            Long(sessions.MaxSessions);
            Long(sessions.WindowCommands);
            Long(sessions.ExpireAfter.Ticks);
            Long(sessions.MaxReplyBytes);
            Long(sessions.MaxNameBytes);
            Long(sessions.MaxExpiredNames);
        }

        private void Long(long value)
        {
            Span<byte> bytes = stackalloc byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
            _bytes.AddRange(bytes);
        }
    }

    private ref struct Reader(ReadOnlySpan<byte> bytes)
    {
        private ReadOnlySpan<byte> _rest = bytes;

        public bool Failed { get; private set; }

        public readonly bool AtEnd => _rest.IsEmpty;

        public byte Byte()
        {
            var taken = ReadBytes(1);
            return taken.IsEmpty ? (byte)0 : taken[0];
        }

        public List<Member> Members()
        {
            var count = Byte();
            var members = new List<Member>();
            for (var i = 0; i < count && !Failed; i++)
            {
                var identity = new Identity(new MemberId(Long()), new StorageId(Long()));
                var role = (MemberRole)Byte();
                var kind = (MemberKind)Byte();
                var priority = Byte();
                var address = Encoding.UTF8.GetString(ReadBytes(Long()));
                members.Add(new Member(identity, role, kind, priority, address));
            }

            return members;
        }

        public LeaseTerms? Lease() => Byte() == 0 ? null : new LeaseTerms(TimeSpan.FromTicks(Long()), TimeSpan.FromTicks(Long()));

        public SessionOptions? Sessions() => Byte() == 0 ? null : new SessionOptions
        {
            MaxSessions = Int(),
            WindowCommands = Int(),
            ExpireAfter = TimeSpan.FromTicks(Long()),
            MaxReplyBytes = Int(),
            MaxNameBytes = Int(),
            MaxExpiredNames = Int(),
        };

        private int Int()
        {
            var value = Long();
            Failed |= value is < 0 or > int.MaxValue;
            return Failed ? 0 : (int)value;
        }

        private long Long()
        {
            var taken = ReadBytes(sizeof(long));
            return taken.IsEmpty ? 0 : BinaryPrimitives.ReadInt64LittleEndian(taken);
        }

        private ReadOnlySpan<byte> ReadBytes(long count)
        {
            if (count < 0 || count > _rest.Length)
            {
                Failed = true;
                return default;
            }

            var taken = _rest[..(int)count];
            _rest = _rest[(int)count..];
            return taken;
        }
    }
}
