using System.Buffers.Binary;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.StateMachines.Keys;

/// <summary>
/// The record of one idempotency key, in memory, in a snapshot and in a row: the expiry in cluster time (int64) and the key's hash, both
/// big-endian, the fingerprint, and a <see cref="RecordedOutcome"/>.
/// </summary>
internal readonly record struct KeyRecord(byte[] Bytes)
{
    private const int FingerprintAt = sizeof(long) + KeyText.HashBytes;
    private const int OutcomeAt = FingerprintAt + RequestFingerprint.Bytes;

    public long ExpiresAt => BinaryPrimitives.ReadInt64BigEndian(Bytes);

    public UInt128 Key => BinaryPrimitives.ReadUInt128BigEndian(Bytes.AsSpan(sizeof(long)));

    /// <summary>The expiry and the key. Records expire in the order of these bytes.</summary>
    public ReadOnlySpan<byte> ExpiryOrder => Bytes.AsSpan(0, FingerprintAt);

    public RequestFingerprint Fingerprint => RequestFingerprint.Read(Bytes.AsSpan(FingerprintAt));

    public Outcome Outcome => RecordedOutcome.Decode(Bytes.AsMemory(OutcomeAt));

    public static KeyRecord Create(in KeyedPayload command, long now, in Outcome outcome)
    {
        Span<byte> head = stackalloc byte[OutcomeAt];
        BinaryPrimitives.WriteInt64BigEndian(head, now + command.Retention.Ticks);
        BinaryPrimitives.WriteUInt128BigEndian(head[sizeof(long)..], command.Key);
        command.Fingerprint.Write(head[FingerprintAt..]);
        return new KeyRecord([.. head, .. RecordedOutcome.Encode(outcome)]);
    }

    /// <summary>Copies stored bytes. Throws <see cref="InvalidDataException"/> if they are too short.</summary>
    public static KeyRecord Decode(ReadOnlySpan<byte> bytes) => bytes.Length > OutcomeAt
        ? new KeyRecord(bytes.ToArray())
        : throw new InvalidDataException("The record of an idempotency key is truncated.");
}
