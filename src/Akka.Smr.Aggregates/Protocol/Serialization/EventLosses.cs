using System.Runtime.Serialization;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>Answers <see cref="CheckEvent"/>.</summary>
internal static class EventLosses
{
    public static object Check(Akka.Serialization.Serialization serialization, CheckEvent query, IEnumerable<Type> declared)
    {
        var answer = LossListing.CheckEvent(
            serialization, query.Body, declared.Append(typeof(IFormerEvent)), static read => EventCodec.Upcast(read) is not null);

        // The answer false would let the runner apply the event without its new values.
        return answer is bool || query.TakesCount
            ? answer
            : throw new SerializationException(
                "The event has a type that is not allowed. Upgrade the runner's node, or add the type to akka.smr.allowed-payload-types.");
    }
}
