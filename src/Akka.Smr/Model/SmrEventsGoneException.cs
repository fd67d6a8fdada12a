using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Smr;

/// <summary>Who reads a group's events has come too late: the next one is not kept any more. See <see cref="FeedOptions"/> for how long they are.</summary>
public sealed class SmrEventsGoneException : AkkaException
{
    /// <summary>Creates the exception.</summary>
    public SmrEventsGoneException(string group, long after, long firstLeft)
        : base($"The events of the group \"{group}\" behind {after} are not kept any more: the first one left is {firstLeft}. Read on behind {firstLeft - 1} if the others can be done without.") =>
        FirstLeft = firstLeft;

#pragma warning disable SYSLIB0051, CS0672 // Akka.NET carries an exception over the wire by this constructor, and by nothing else.
    private SmrEventsGoneException(SerializationInfo info, StreamingContext context)
        : base(info, context) => FirstLeft = info.GetInt64(nameof(FirstLeft));

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(FirstLeft), FirstLeft);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The sequence of the first event that is left.</summary>
    public long FirstLeft { get; }
}
