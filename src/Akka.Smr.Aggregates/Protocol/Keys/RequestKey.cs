using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Keys;

/// <summary>
/// The idempotency key of a command or transaction, as a shard receives it. A session's sequence number is a key too. See <c>RequestKey</c>
/// in <c>aggregates.proto</c>.
/// </summary>
/// <param name="Id">The hash of the key and its scope.</param>
/// <param name="Fingerprint">Identifies the request's content.</param>
internal sealed record RequestKey(UInt128 Id, RequestFingerprint Fingerprint)
{
    public const int IdBytes = KeyText.HashBytes;
    public const char NumberSeparator = '\u001f';

    /// <summary>The aggregate at which this message claims the key; empty if it was claimed by a <see cref="ClaimKey"/>.</summary>
    public string Owner { get; init; } = "";

    /// <summary>The caller's session; empty for an idempotency key.</summary>
    public string Session { get; init; } = "";

    /// <summary>The sequence number in that session; otherwise zero.</summary>
    public long Number { get; init; }

    /// <summary>The time of the first claim of a sequence number, in UTC ticks.</summary>
    public long ClaimedAt { get; init; }

    /// <summary>True if an earlier call has made that claim.</summary>
    public bool WasClaimed { get; init; }

    /// <summary>Identifies the client session that would have recorded this request if its key were a session's name; or zero.</summary>
    public UInt128 SessionHash { get; init; }

    /// <summary>For a transaction with an idempotency key: the id of number 1 of the session with that name; otherwise zero.</summary>
    public UInt128 NumberId { get; init; }

    /// <summary>For number 1 of a session: the ids that its name would have as a key; see <see cref="SessionCrossing"/>.</summary>
    public IReadOnlyList<UInt128> KeyIds { get; init; } = [];

    /// <summary>True for an idempotency key that a retry in a session would not have among its <see cref="KeyIds"/>.</summary>
    public bool NeedsMark { get; init; }

    /// <summary>The reader or effect whose delivery the key stands for, if any.</summary>
    public KeyIssuer Issuer { get; init; }

    /// <summary>The aggregates whose data the outcome may contain; see <see cref="SubjectOf(string)"/>.</summary>
    public IReadOnlyList<ulong> Subjects { get; init; } = [];

    public static UInt128 IdOf(string region, string owner, string key) =>
        KeyText.Hash(string.Create(CultureInfo.InvariantCulture, $"k{region} {owner.Length} {owner}{key}"));

    public static UInt128 IdOfSession(string session) => Hash($"s{session}");

    /// <summary>Returns the id for a name from <see cref="NameOf"/>.</summary>
    public static UInt128 IdOfNumber(string name) => Hash($"n{name}");

    /// <summary>Returns the name of the client session in which version 1.1.0 records a transaction.</summary>
    public static string NameOf(string session, long number) => FormattableString.Invariant($"{session}{NumberSeparator}{number:x}");

    public static ulong SubjectOf(string region, string id) => CountCalls.HashOf(region, id);

    /// <summary>Returns the nonzero hash by which a purge recognizes an aggregate. A collision only removes another reply.</summary>
    public static ulong SubjectOf(string persistenceId) => CountCalls.HashOf(persistenceId);

    public static UInt128 ReadId(ReadOnlyMemory<byte> bytes) => bytes.Length == IdBytes
        ? BinaryPrimitives.ReadUInt128BigEndian(bytes.Span)
        : throw ProtoReader.Malformed($"the id of a key has {bytes.Length} bytes");

    public static RequestKey Read(ProtoReader reader)
    {
        var (id, fingerprint, owner, session) = (UInt128.Zero, default(RequestFingerprint), "", "");
        var (number, claimedAt, wasClaimed, subjects) = (0L, 0L, false, new List<ulong>(1));
        var (sessionHash, numberId, keyIds, needsMark) = (UInt128.Zero, UInt128.Zero, Array.Empty<UInt128>(), false);
        var issuer = default(KeyIssuer);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    id = ReadId(reader.Bytes());
                    break;
                case 2:
                    fingerprint = RequestFingerprint.Read(reader.Bytes().Span);
                    break;
                case 3:
                    owner = reader.String();
                    break;
                case 4:
                    session = reader.String();
                    break;
                case 5:
                    number = reader.Count();
                    break;
                case 6:
                    claimedAt = (long)reader.Fixed64();
                    break;
                case 7:
                    wasClaimed = reader.Bool();
                    break;
                case 8:
                    subjects.Add(reader.Fixed64());
                    break;
                case 9:
                    sessionHash = ReadId(reader.Bytes());
                    break;
                case 10:
                    numberId = ReadId(reader.Bytes());
                    break;
                case 470:
                    keyIds = [.. keyIds, ReadId(reader.Bytes())];
                    break;
                case 471:
                    needsMark = reader.Bool();
                    break;
                case 472:
                    issuer = issuer with { Value = unchecked((uint)reader.Count()) };
                    break;
                case 473:
                    issuer = issuer with { PinsKey = reader.Bool() };
                    break;
            }
        }

        return new RequestKey(id != 0 ? id : throw ProtoReader.Malformed("a key has no id"), fingerprint)
        {
            Owner = owner,
            Session = session,
            Number = number,
            ClaimedAt = claimedAt,
            WasClaimed = wasClaimed,
            Subjects = subjects,
            SessionHash = sessionHash,
            NumberId = numberId,
            KeyIds = keyIds,
            NeedsMark = needsMark,
            Issuer = issuer,
        };
    }

    /// <summary>Adds what a transaction's home needs to recognize a first call that used the key as a session's name.</summary>
    public RequestKey WithSessionOf(string key, string home)
    {
        var name = NameOf(key, 1);
        return this with { NumberId = IdOfNumber(name), SessionHash = KeyText.HashAsSession(SessionNames.Of(home, name)) };
    }

    public void Write(ref ProtoWriter writer, int field)
    {
        var start = writer.Begin(field);
        BinaryPrimitives.WriteUInt128BigEndian(writer.Bytes(1, IdBytes), Id);
        Fingerprint.Write(writer.Bytes(2, RequestFingerprint.Bytes));
        writer.String(3, Owner);
        writer.String(4, Session);
        writer.Int64(5, Number);
        writer.Fixed64(6, ClaimedAt);
        writer.Bool(7, WasClaimed);
        foreach (var subject in Subjects)
            writer.Fixed64(8, subject);
        if (SessionHash != 0)
            BinaryPrimitives.WriteUInt128BigEndian(writer.Bytes(9, IdBytes), SessionHash);
        if (NumberId != 0)
            BinaryPrimitives.WriteUInt128BigEndian(writer.Bytes(10, IdBytes), NumberId);
        foreach (var id in KeyIds)
            BinaryPrimitives.WriteUInt128BigEndian(writer.Bytes(470, IdBytes), id);
        writer.Bool(471, NeedsMark);
        writer.Int64(472, Issuer.Value);
        writer.Bool(473, Issuer.PinsKey);
        writer.End(start);
    }

    // A session's name reaches the shard as UTF-8, and both sides must get the same hash.
    private static UInt128 Hash(string name) => KeyText.Hash(Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name)));
}
