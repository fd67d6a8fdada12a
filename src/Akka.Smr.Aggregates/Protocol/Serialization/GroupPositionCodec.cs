using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>Encodes a <see cref="GroupPosition"/>, as the same field of several messages. See <c>aggregates.proto</c>.</summary>
internal static class GroupPositionCodec
{
    public const int Field = 1450;

    private const int ExpectedBytes = 64;

    public static void Write(ref ProtoWriter writer, GroupPosition? position)
    {
        if (position is null)
            return;
        var start = writer.Begin(Field);
        writer.String(1, position.Group);
        writer.Bool(2, position.IsActor);
        writer.Int64(3, position.Fork);
        writer.Int64(4, position.Index);
        writer.End(start);
    }

    public static GroupPosition Read(ProtoReader reader)
    {
        var group = "";
        var isActor = false;
        var fork = 0L;
        var index = 0L;
        while (reader.Next())
        {
            if (reader.Field == 1)
                group = reader.String();
            else if (reader.Field == 2)
                isActor = reader.Bool();
            else if (reader.Field == 3)
                fork = reader.Count();
            else if (reader.Field == 4)
                index = reader.Count();
        }

        return new GroupPosition(group, isActor, fork, index);
    }

    /// <summary>Returns an encoded message with the field added.</summary>
    public static byte[] Append(byte[] message, GroupPosition position)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        Write(ref writer, position);
        return [.. message, .. writer.ToArray()];
    }

    /// <summary>Returns the field of an encoded message; null if it has none.</summary>
    public static GroupPosition? Find(ReadOnlyMemory<byte> message)
    {
        for (var reader = new ProtoReader(message); reader.Next();)
        {
            if (reader.Field == Field)
                return Read(reader.Message());
        }

        return null;
    }
}
