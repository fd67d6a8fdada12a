using System.Buffers.Binary;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Canonical;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Encodes an outcome for the session table, which returns it when the command is retried. Layout: kind, index, term, payload. The
/// text of a failure may be followed by <see cref="CauseMark"/> and a <see cref="FailureCause"/>.
/// </summary>
internal static class RecordedOutcome
{
    private const int HeaderBytes = 1 + (2 * sizeof(long));

    // UTF-8 never has this byte.
    private const byte CauseMark = 0xFF;

    /// <summary>
    /// Returns an outcome as sessions and keys may store it. Version 1.3.0 stores no cause. Nor do validators, whose replies have none.
    /// </summary>
    public static Outcome Storable(in Outcome outcome, Entry entry, AppliedLevel level) =>
        outcome.Cause is null || (level.Has(Feature.TypedCalls) && entry.Term != ExternalOrder.Term)
            ? outcome
            : outcome with { Cause = null };

    public static byte[] Encode(in Outcome outcome)
    {
        var cause = outcome.Kind == ReplyKind.Failed ? outcome.Cause : null;
        var end = HeaderBytes + outcome.Payload.Length;
        var bytes = new byte[cause is null ? end : end + 1 + cause.Length];
        bytes[0] = (byte)outcome.Kind;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), outcome.At.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1 + sizeof(long)), outcome.At.Term.Value);
        outcome.Payload.Span.CopyTo(bytes.AsSpan(HeaderBytes));
        if (cause is not null)
        {
            bytes[end] = CauseMark;
            cause.CopyTo(bytes, end + 1);
        }

        return bytes;
    }

    /// <summary>Returns a recorded outcome without the application's data; empty if only its success or failure may be kept.</summary>
    /// <param name="recorded">The recorded outcome.</param>
    /// <param name="replace">Returns the replacement of a successful command's reply; empty for none.</param>
    public static ReadOnlyMemory<byte> Redact(ReadOnlyMemory<byte> recorded, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> replace)
    {
        var outcome = Decode(recorded);
        if (outcome.Kind != ReplyKind.Done)
            return outcome.Kind == ReplyKind.Failed ? default : recorded;
        return replace(outcome.Payload) is { IsEmpty: false } payload
            ? Encode(new Outcome(ReplyKind.Done, outcome.At, payload))
            : ReadOnlyMemory<byte>.Empty;
    }

    /// <summary>Returns a recorded outcome with its reply in the <see cref="ComparisonForm"/>.</summary>
    public static ReadOnlyMemory<byte> Compared(ReadOnlyMemory<byte> recorded) =>
        (byte[])[.. recorded.Span[..HeaderBytes], .. ComparisonForm.Of(recorded.Span[HeaderBytes..])];

    /// <summary>
    /// Returns a recorded outcome with its reply in the <see cref="SortedForm"/>. It omits a failure's cause, which receipts do not compare
    /// either.
    /// </summary>
    public static ReadOnlyMemory<byte> Sorted(ReadOnlyMemory<byte> recorded, Akka.Serialization.Serialization serialization) =>
        (ReplyKind)recorded.Span[0] == ReplyKind.Done
            ? (byte[])[.. recorded.Span[..HeaderBytes], .. SortedForm.OfStored(serialization, recorded[HeaderBytes..]).Span]
            : Compared(recorded[..(HeaderBytes + Decode(recorded).Payload.Length)]);

    /// <summary>Returns a compared outcome with its reply in the <see cref="UntypedForm"/> of a feature level.</summary>
    public static ReadOnlyMemory<byte> Untyped(ReadOnlyMemory<byte> compared, int level) =>
        (byte[])[.. compared.Span[..HeaderBytes], .. UntypedForm.Of(compared[HeaderBytes..], level).Span];

    /// <summary>Throws <see cref="InvalidDataException"/> for anything that <see cref="Encode"/> did not write.</summary>
    public static Outcome Decode(ReadOnlyMemory<byte> recorded)
    {
        var bytes = recorded.Span;
        if (bytes.Length < HeaderBytes)
            throw new InvalidDataException("A session's recorded outcome is truncated.");
        var index = BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]);
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes[(1 + sizeof(long))..]);
        var outcome = new Outcome((ReplyKind)bytes[0], new EntryId(new LogIndex(index), new Term(term)), recorded[HeaderBytes..]);
        return outcome.Kind == ReplyKind.Failed && outcome.Payload.Span.IndexOf(CauseMark) is >= 0 and var mark
            ? outcome with { Payload = outcome.Payload[..mark], Cause = outcome.Payload[(mark + 1)..].ToArray() }
            : outcome;
    }
}
