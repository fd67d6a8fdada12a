using System.Buffers.Binary;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.Protocol.Keys;

/// <summary>
/// A command with an idempotency key, as it is sent and logged: the byte 16, the key's hash, the fingerprint, the retention in ticks
/// (int64), the <see cref="SessionHash"/>, and the command. A lookup is the byte 17 and the key's hash. Neither byte starts a
/// <see cref="Values.Payloads.UserPayload"/>, so a version without keys refuses both.
/// </summary>
/// <remarks>
/// With an <see cref="Issuer"/>, the retention's field has the sign bit, the retention in seconds (31 bits) and the issuer (32 bits). A
/// leader of version 2.0.0 overwrites that field, so a sender need not know the group's level. That version refuses a lookup that ends
/// with an issuer. The greatest retention stands for <see cref="KeyIssuer.PinsKey"/>.
/// </remarks>
internal readonly record struct KeyedPayload(UInt128 Key, RequestFingerprint Fingerprint, TimeSpan Retention, ReadOnlyMemory<byte> Command)
{
    /// <summary>The number of bytes before the command.</summary>
    public const int HeadBytes = SessionHashAt + KeyText.HashBytes;

    private const byte CommandTag = 16;
    private const byte LookupTag = 17;
    private const int IssuerBits = 32;
    private const long PinnedSeconds = int.MaxValue;
    private const int FingerprintAt = 1 + KeyText.HashBytes;
    private const int RetentionAt = FingerprintAt + RequestFingerprint.Bytes;
    private const int SessionHashAt = RetentionAt + sizeof(long);

    /// <summary>Identifies the session whose name is the key; see <see cref="KeyText.HashAsSession"/>.</summary>
    public UInt128 SessionHash { get; init; }

    public KeyIssuer Issuer { get; init; }

    private long RetentionField => Issuer.IsIssued ? long.MinValue | (RetentionSeconds << IssuerBits) | Issuer.Value : Retention.Ticks;

    private long RetentionSeconds => Issuer.PinsKey ? PinnedSeconds : (long)Math.Min(Math.Ceiling(Retention.TotalSeconds), PinnedSeconds);

    public static bool HasKey(ReadOnlySpan<byte> payload) => payload.Length > HeadBytes && payload[0] == CommandTag;

    /// <summary>Returns the command of a payload with or without a key.</summary>
    public static ReadOnlyMemory<byte> CommandOf(ReadOnlyMemory<byte> payload) => HasKey(payload.Span) ? payload[HeadBytes..] : payload;

    /// <summary>Returns null if the payload has no key.</summary>
    public static KeyedPayload? TryDecode(ReadOnlyMemory<byte> payload)
    {
        var bytes = payload.Span;
        if (!HasKey(bytes))
            return null;
        var stored = BinaryPrimitives.ReadInt64LittleEndian(bytes[RetentionAt..]);
        var seconds = (stored & long.MaxValue) >> IssuerBits;
        var retention = stored < 0 ? TimeSpan.FromSeconds(seconds) : new TimeSpan(stored);
        return new KeyedPayload(
            BinaryPrimitives.ReadUInt128LittleEndian(bytes[1..]), RequestFingerprint.Read(bytes[FingerprintAt..]), retention,
            payload[HeadBytes..])
        {
            SessionHash = BinaryPrimitives.ReadUInt128LittleEndian(bytes[SessionHashAt..]),
            Issuer = stored < 0 ? new KeyIssuer(unchecked((uint)stored)) { PinsKey = seconds == PinnedSeconds } : default,
        };
    }

    /// <summary>Returns an entry's payload as the leader logs it. The bytes are copied only if their key must change.</summary>
    /// <param name="payload">The entry's payload.</param>
    /// <param name="body">Its end, after any session header.</param>
    /// <param name="retention">The retention.</param>
    /// <param name="level">The group's feature level. An issuer is removed below that of <see cref="Feature.IssuedKeys"/>.</param>
    public static ReadOnlyMemory<byte> WithRetention(ReadOnlyMemory<byte> payload, ReadOnlyMemory<byte> body, TimeSpan retention, int level)
    {
        if (TryDecode(body) is not { } sent)
            return payload;
        var logged = sent with { Retention = retention, Issuer = level >= Feature.IssuedKeys.Level ? sent.Issuer : default };
        if (logged.RetentionField == sent.RetentionField)
            return payload;
        var copy = payload.ToArray();
        logged.WriteHead(copy.AsSpan(payload.Length - body.Length));
        return copy;
    }

    public static byte[] EncodeLookup(UInt128 key, KeyIssuer issuer)
    {
        var bytes = new byte[FingerprintAt + (issuer.IsIssued ? sizeof(uint) : 0)];
        bytes[0] = LookupTag;
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(1), key);
        if (issuer.IsIssued)
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(FingerprintAt), issuer.Value);
        return bytes;
    }

    /// <summary>Returns the key and the issuer of a lookup; null for any other payload.</summary>
    public static KeyedPayload? TryDecodeLookup(ReadOnlySpan<byte> payload)
    {
        if (payload.Length is not (FingerprintAt or FingerprintAt + sizeof(uint)) || payload[0] != LookupTag)
            return null;
        var issuer = payload.Length > FingerprintAt ? BinaryPrimitives.ReadUInt32LittleEndian(payload[FingerprintAt..]) : 0;
        return new KeyedPayload { Key = BinaryPrimitives.ReadUInt128LittleEndian(payload[1..]), Issuer = new KeyIssuer(issuer) };
    }

    public void WriteHead(Span<byte> to)
    {
        to[0] = CommandTag;
        BinaryPrimitives.WriteUInt128LittleEndian(to[1..], Key);
        Fingerprint.Write(to[FingerprintAt..]);
        BinaryPrimitives.WriteInt64LittleEndian(to[RetentionAt..], RetentionField);
        BinaryPrimitives.WriteUInt128LittleEndian(to[SessionHashAt..], SessionHash);
    }
}
