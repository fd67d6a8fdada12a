using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Smr;

/// <summary>A reader's stored position was not issued by the feed that it reads. Reading on from there would skip events.</summary>
public sealed class SmrInvalidPositionException : AkkaException
{
    /// <summary>Creates the exception.</summary>
    public SmrInvalidPositionException(string group, long position, string reason)
        : base(
            $"Cannot read the events of group \"{group}\" after position {position}: {reason}. The position belongs to another feed, or " +
            "the group was recreated or reset to an older copy of its data. Discard the position and rebuild the reader's state.") =>
        (Group, Position) = (group, position);

#pragma warning disable SYSLIB0051, CS0672 // Akka.NET needs these two members to send an exception to another node.
    private SmrInvalidPositionException(SerializationInfo info, StreamingContext context)
        : base(info, context) => (Group, Position) = (info.GetString(nameof(Group))!, info.GetInt64(nameof(Position)));

    /// <inheritdoc />
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(Group), Group);
        info.AddValue(nameof(Position), Position);
    }
#pragma warning restore SYSLIB0051, CS0672

    /// <summary>The group that was read. Shard 7 of the region "orders" is the group "orders.7".</summary>
    public string Group { get; }

    /// <summary>The position that the reader gave.</summary>
    public long Position { get; }
}
