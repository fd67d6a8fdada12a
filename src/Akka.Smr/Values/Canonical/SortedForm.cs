using Akka.Smr.Fidelity;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Canonical;

/// <summary>
/// The bytes that stand for a result in receipts and digests under <see cref="Feature.UnorderedResults"/>: those of its
/// <see cref="SortedCopy"/>. Callers and readers still get the bytes that were written first, in the order of this replica.
/// </summary>
internal static class SortedForm
{
    /// <summary>Returns the sorted form of a command's output; null if the written bytes stand for themselves.</summary>
    /// <param name="serialization">This node's serializers.</param>
    /// <param name="message">The output.</param>
    /// <param name="written">Its payload, in which <see cref="CanonicalOrder"/> has applied.</param>
    /// <param name="use">The use for which the payload was written.</param>
    /// <param name="format">The format in which it was written.</param>
    public static byte[]? Of(
        Akka.Serialization.Serialization serialization, object? message, ReadOnlySpan<byte> written, PayloadUse use,
        PayloadFormatVersion format)
    {
        if (message is null || !SortedCopy.MayDifferFrom(message))
            return null;
        try
        {
            var isJson = UserPayload.HasAllMembers(written) || UserPayload.OmitsMembers(written);
            var copy = SortedCopy.Of(serialization, message, onlyInsertionOrdered: isJson && written.IndexOf("\"$id\":"u8) < 0);
            return ReferenceEquals(copy, message) ? null : UserPayload.Encode(serialization, copy, use, format);
        }
        catch (Exception refused) when (!NonDeterministicFailure.InHandler(refused))
        {
            // The serializer does not accept the copy, on any replica.
            return null;
        }
    }

    /// <summary>Returns the <see cref="ComparisonForm"/> of a stored payload, which is sorted if it can be read.</summary>
    public static ReadOnlyMemory<byte> OfStored(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload)
    {
        try
        {
            var value = UserPayload.Decode(serialization, payload);
            return ComparisonForm.Of(Of(serialization, value, payload.Span, PayloadUse.Reply, PayloadFormatVersion.Fourth) ?? payload);
        }
        catch (Exception unreadable) when (!NonDeterministicFailure.IsResourceExhaustion(unreadable))
        {
            return ComparisonForm.Of(payload);
        }
    }
}
