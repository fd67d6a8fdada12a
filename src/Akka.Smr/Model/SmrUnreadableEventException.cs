using System.Runtime.Serialization;

namespace Akka.Smr;

/// <summary>A stored event cannot be deserialized on the reader's node. The inner exception is the serializer's.</summary>
public sealed class SmrUnreadableEventException : SerializationException
{
    /// <summary>Creates the exception.</summary>
    public SmrUnreadableEventException(string group, long sequence, string eventType, Exception? cause)
        : base(
            $"Cannot read event {sequence} of group \"{group}\", of type \"{eventType}\": {cause?.Message} Deploy a type or serializer " +
            $"that reads it. To skip it, resume after position {sequence} or set EventStreamOptions.SkipUnreadable.",
            cause) =>
        (Group, Sequence, EventType) = (group, sequence, eventType);

#pragma warning disable SYSLIB0051, CS0672 // Akka.NET needs these two members to send an exception to another node.
    private SmrUnreadableEventException(SerializationInfo info, StreamingContext context)
        : base(info, context)
    {
        Group = info.GetString(nameof(Group))!;
        Sequence = info.GetInt64(nameof(Sequence));
        EventType = info.GetString(nameof(EventType))!;
    }

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(Group), Group);
        info.AddValue(nameof(Sequence), Sequence);
        info.AddValue(nameof(EventType), EventType);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The group that published the event. Shard 7 of the region "orders" is the group "orders.7".</summary>
    public string Group { get; }

    /// <summary>The position of the event in the group's feed.</summary>
    public long Sequence { get; }

    /// <summary>The type name or serializer manifest that is stored with the event; "unknown" if there is neither.</summary>
    public string EventType { get; }
}
