using Akka.Smr.Calls;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Marks;

/// <summary>Derives the <see cref="RequestMark"/> of the application's messages.</summary>
internal static class MessageMarks
{
    /// <summary>Returns the mark of a message of this node; none if it fills no property of the application's JSON.</summary>
    public static RequestMark Of(Akka.Serialization.Serialization serialization, object message, ReadOnlySpan<byte> payload)
    {
        if (message is AggregateCall call)
            return Of(serialization, call.Command, payload[AggregateCallCodec.StartOfContent(payload)..]);
        if (!AppliesTo(message, payload))
            return default;
        List<ulong> properties = [];
        FilledProperties.Of(serialization).AddRequired(message, properties);
        return properties.Count == 0 ? default : RequestMark.Of(properties);
    }

    /// <summary>Returns true for the application's JSON. Feature levels govern the members of the product's own messages.</summary>
    public static bool AppliesTo(object message, ReadOnlySpan<byte> payload) => UserPayload.HasAllMembers(payload) && !IsOwn(message);

    /// <summary>Returns true for a message of the product.</summary>
    public static bool IsOwn(object message) => TypeModel.Of(message.GetType()).PlainData.IsOwn;
}
