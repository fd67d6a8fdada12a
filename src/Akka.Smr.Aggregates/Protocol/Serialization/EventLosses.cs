using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>Answers <see cref="CheckEvent"/>.</summary>
internal static class EventLosses
{
    public static bool IsReadWhole(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> body, IEnumerable<Type> declared)
    {
        try
        {
            var read = LossListing.DecodeDeclared(serialization, body, declared, out var losses);
            return read is not null && losses is null && EventCodec.Upcast(read) is not null;
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            return false;
        }
    }
}
