using System.Buffers.Binary;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.StateMachines.Keys;

/// <summary>
/// The record of one idempotency key, in memory, in a snapshot and in a row: the expiry in cluster time (int64) and the key's hash, both
/// big-endian, the fingerprint, and a <see cref="RecordedOutcome"/>. The byte 255 and a <see cref="Reader"/> may precede the outcome.
/// </summary>
internal readonly record struct KeyRecord(byte[] Bytes)
{
    private const int FingerprintAt = sizeof(long) + KeyText.HashBytes;
    private const int OutcomeAt = FingerprintAt + RequestFingerprint.Bytes;
    private const byte ReaderMark = 0xFF;
    private const int ReaderBytes = 1 + sizeof(uint);

    public long ExpiresAt => BinaryPrimitives.ReadInt64BigEndian(Bytes);

    public UInt128 Key => BinaryPrimitives.ReadUInt128BigEndian(Bytes.AsSpan(sizeof(long)));

    /// <summary>The expiry and the key. Records expire in the order of these bytes.</summary>
    public ReadOnlySpan<byte> ExpiryOrder => Bytes.AsSpan(0, FingerprintAt);

    public RequestFingerprint Fingerprint => RequestFingerprint.Read(Bytes.AsSpan(FingerprintAt));

    /// <inheritdoc cref="KeyIssuer.Reader" />
    public uint Reader => HasReader ? BinaryPrimitives.ReadUInt32LittleEndian(Bytes.AsSpan(OutcomeAt + 1)) : 0;

    public Outcome Outcome => RecordedOutcome.Decode(EncodedOutcome);

    private bool HasReader => Bytes.Length > OutcomeAt + ReaderBytes && Bytes[OutcomeAt] == ReaderMark;

    private ReadOnlyMemory<byte> EncodedOutcome => Bytes.AsMemory(HasReader ? OutcomeAt + ReaderBytes : OutcomeAt);

    public static KeyRecord Create(in KeyedPayload command, long now, in Outcome outcome) =>
        Create(command, now, command.Issuer.Reader, RecordedOutcome.Encode(outcome));

    /// <summary>Copies stored bytes. Throws <see cref="InvalidDataException"/> if they are too short.</summary>
    public static KeyRecord Decode(ReadOnlySpan<byte> bytes) => bytes.Length > OutcomeAt
        ? new KeyRecord(bytes.ToArray())
        : throw new InvalidDataException("The record of an idempotency key is truncated.");

    /// <summary>Returns the record after a retry. One without a reader gets that of the retry.</summary>
    public KeyRecord RenewedBy(in KeyedPayload retry, long now) =>
        Create(retry with { Fingerprint = Fingerprint }, now, HasReader ? Reader : retry.Issuer.Reader, EncodedOutcome.Span);

    private static KeyRecord Create(in KeyedPayload command, long now, uint reader, ReadOnlySpan<byte> outcome)
    {
        Span<byte> head = stackalloc byte[OutcomeAt + ReaderBytes];
        BinaryPrimitives.WriteInt64BigEndian(head, now + command.Retention.Ticks);
        BinaryPrimitives.WriteUInt128BigEndian(head[sizeof(long)..], command.Key);
        command.Fingerprint.Write(head[FingerprintAt..]);
        head[OutcomeAt] = ReaderMark;
        BinaryPrimitives.WriteUInt32LittleEndian(head[(OutcomeAt + 1)..], reader);
        return new KeyRecord([.. reader == 0 ? head[..OutcomeAt] : head, .. outcome]);
    }
}
