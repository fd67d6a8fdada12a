using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>Answers <see cref="CheckEvent"/>.</summary>
internal static class EventLosses
{
    public static object Check(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> body, IEnumerable<Type> declared) =>
        LossListing.CheckEvent(
            serialization, body, declared.Append(typeof(IFormerEvent)), static read => EventCodec.Upcast(read) is not null);
}
