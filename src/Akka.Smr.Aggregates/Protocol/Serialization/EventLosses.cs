using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>Answers <see cref="CheckEvent"/>.</summary>
internal static class EventLosses
{
    public static bool IsReadWhole(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> body, IEnumerable<Type> declared)
    {
        // A forbidden type fails the query. The answer false would let a runner apply the event without its new values.
        var read = LossListing.DecodeWhole(serialization, body, declared.Append(typeof(IFormerEvent)));
        try
        {
            return read is not null && EventCodec.Upcast(read) is not null;
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            return false;
        }
    }
}
