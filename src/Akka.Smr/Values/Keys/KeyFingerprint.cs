using Akka.Smr.Fidelity;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.Values.Keys;

/// <summary>
/// Computes the fingerprint that a sender gives a request with a key. The <see cref="RequestHasher"/> hashes some values by their
/// serialized form, which shows the order of their sets, dictionaries and JSON properties. Such a request is hashed again, sorted.
/// </summary>
internal static class KeyFingerprint
{
    /// <summary>Returns the fingerprint of a user's object. Exceptions of its getters and its serializer propagate.</summary>
    public static RequestFingerprint Of(Akka.Serialization.Serialization serialization, object request)
    {
        var hasher = new RequestHasher(serialization);
        var asWritten = hasher.HashRequest(request);
        try
        {
            var sorted = hasher.HasSerializedValue && SortedCopy.MayDifferFrom(request) ? SortedCopy.Of(serialization, request) : request;
            if (ReferenceEquals(sorted, request) && !hasher.HasDocument)
                return asWritten;
            var sorting = new RequestHasher(serialization, skipsDefaults: false) { SortsDocuments = true };
            return asWritten.WithSorted(sorting.HashRequest(sorted));
        }
        catch (Exception refused) when (!NonDeterministicFailure.InHandler(refused))
        {
            // The serializer does not accept the copy, on any node.
            return asWritten;
        }
    }
}
