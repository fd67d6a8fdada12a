using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Smr;

/// <summary>The next event that a reader needs is no longer retained. See <see cref="FeedOptions"/> for the retention limits.</summary>
public sealed class SmrEventsGoneException : AkkaException
{
    /// <summary>Creates the exception.</summary>
    public SmrEventsGoneException(string group, long after, long firstLeft)
        : base(
            $"Cannot read the events of group \"{group}\" after sequence number {after}: they are no longer retained. "
            + $"The oldest available event is {firstLeft}. To skip the missing events, resume with after = {firstLeft - 1}.")
    {
        Group = group;
        FirstLeft = firstLeft;
    }

    internal SmrEventsGoneException(string message, long firstLeft)
        : base(message) => FirstLeft = firstLeft;

#pragma warning disable SYSLIB0051, CS0672 // Akka.NET needs these two members to send an exception to another node.
    private SmrEventsGoneException(SerializationInfo info, StreamingContext context)
        : base(info, context) => FirstLeft = info.GetInt64(nameof(FirstLeft));

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(FirstLeft), FirstLeft);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The sequence number of the oldest available event.</summary>
    public long FirstLeft { get; }

    /// <summary>The group or shard; null after deserialization, and for the events of one aggregate.</summary>
    internal string? Group { get; }
}
