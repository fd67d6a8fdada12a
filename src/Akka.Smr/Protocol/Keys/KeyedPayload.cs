using System.Buffers.Binary;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.Protocol.Keys;

/// <summary>
/// A command with an idempotency key, as it is sent and logged: the byte 16, the key's hash, the fingerprint, the retention in ticks
/// (int64), the <see cref="SessionHash"/>, and the command. A lookup is the byte 17 and the key's hash. Neither byte starts a
/// <see cref="Values.Payloads.UserPayload"/>, so a version without keys refuses both.
/// </summary>
internal readonly record struct KeyedPayload(UInt128 Key, RequestFingerprint Fingerprint, TimeSpan Retention, ReadOnlyMemory<byte> Command)
{
    /// <summary>The number of bytes before the command.</summary>
    public const int HeadBytes = SessionHashAt + KeyText.HashBytes;

    private const byte CommandTag = 16;
    private const byte LookupTag = 17;
    private const int FingerprintAt = 1 + KeyText.HashBytes;
    private const int RetentionAt = FingerprintAt + RequestFingerprint.Bytes;
    private const int SessionHashAt = RetentionAt + sizeof(long);

    /// <summary>Identifies the session whose name is the key; see <see cref="KeyText.HashAsSession"/>.</summary>
    public UInt128 SessionHash { get; init; }

    public static bool HasKey(ReadOnlySpan<byte> payload) => payload.Length > HeadBytes && payload[0] == CommandTag;

    /// <summary>Returns the command of a payload with or without a key.</summary>
    public static ReadOnlyMemory<byte> CommandOf(ReadOnlyMemory<byte> payload) => HasKey(payload.Span) ? payload[HeadBytes..] : payload;

    /// <summary>Returns null if the payload has no key.</summary>
    public static KeyedPayload? TryDecode(ReadOnlyMemory<byte> payload) => payload.Span is var bytes && HasKey(bytes)
        ? new KeyedPayload(
            BinaryPrimitives.ReadUInt128LittleEndian(bytes[1..]), RequestFingerprint.Read(bytes[FingerprintAt..]),
            new TimeSpan(BinaryPrimitives.ReadInt64LittleEndian(bytes[RetentionAt..])), payload[HeadBytes..])
        {
            SessionHash = BinaryPrimitives.ReadUInt128LittleEndian(bytes[SessionHashAt..]),
        }
        : null;

    /// <summary>Returns an entry's payload with this retention. The bytes are copied only if they have a key with another one.</summary>
    /// <param name="payload">The entry's payload.</param>
    /// <param name="body">Its end, after any session header.</param>
    /// <param name="retention">The retention.</param>
    public static ReadOnlyMemory<byte> WithRetention(ReadOnlyMemory<byte> payload, ReadOnlyMemory<byte> body, TimeSpan retention)
    {
        if (TryDecode(body) is not { } keyed || keyed.Retention == retention)
            return payload;
        var copy = payload.ToArray();
        (keyed with { Retention = retention }).WriteHead(copy.AsSpan(payload.Length - body.Length));
        return copy;
    }

    public static byte[] EncodeLookup(UInt128 key)
    {
        var bytes = new byte[FingerprintAt];
        bytes[0] = LookupTag;
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(1), key);
        return bytes;
    }

    /// <summary>Returns null if the payload is not a lookup.</summary>
    public static UInt128? TryDecodeLookup(ReadOnlySpan<byte> payload) =>
        payload is [LookupTag, .. { Length: KeyText.HashBytes } key] ? BinaryPrimitives.ReadUInt128LittleEndian(key) : null;

    public void WriteHead(Span<byte> to)
    {
        to[0] = CommandTag;
        BinaryPrimitives.WriteUInt128LittleEndian(to[1..], Key);
        Fingerprint.Write(to[FingerprintAt..]);
        BinaryPrimitives.WriteInt64LittleEndian(to[RetentionAt..], Retention.Ticks);
        BinaryPrimitives.WriteUInt128LittleEndian(to[SessionHashAt..], SessionHash);
    }
}
