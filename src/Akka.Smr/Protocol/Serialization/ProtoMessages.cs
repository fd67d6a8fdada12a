using System.Runtime.Serialization;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Reads the messages whose classes are generated from <c>smr.proto</c>.</summary>
internal static class ProtoMessages
{
    /// <summary>
    /// Reads bytes of which nothing is known, and refuses what <see cref="ProtoReader"/> refuses. Google's parser is milder: it passes over
    /// a known field of another type, replaces what is no text, and cuts numbers that are too large. So whatever is not written again as
    /// it came is held against the schema. That is damage, or the work of a newer version; reflecting on the schema costs a process
    /// some tens of milliseconds, once.
    /// </summary>
    /// <exception cref="SerializationException">The bytes make no sense.</exception>
    public static T Read<T>(this MessageParser<T> parser, ReadOnlyMemory<byte> bytes)
        where T : IMessage<T>
    {
        try
        {
            var message = parser.WithDiscardUnknownFields(true).ParseFrom(bytes.Span);
            if (!bytes.Span.SequenceEqual(message.ToByteArray()))
                Check(new ProtoReader(bytes), message.Descriptor);
            return message;
        }
        catch (InvalidProtocolBufferException failure)
        {
            throw ProtoReader.Malformed(failure.Message);
        }
        catch (Exception failure) when (failure is IndexOutOfRangeException or ArgumentOutOfRangeException)
        {
            // Google's parser reads past the end when the length of a nested message overflows its position.
            throw ProtoReader.Malformed("a length exceeds the input");
        }
    }

    /// <summary>A number that is never negative.</summary>
    public static long Count(ulong value) => Count((long)value);

    /// <inheritdoc cref="Count(ulong)"/>
    public static long Count(long value) => value >= 0 ? value : throw ProtoReader.Malformed("an index, a term or a duration is negative");

    /// <summary>A number from zero to <paramref name="max"/>: the value of an enumeration, or of a small type.</summary>
    public static int Small(uint value, int max) =>
        value <= (uint)max ? (int)value : throw ProtoReader.Malformed($"a number is {value}, and {max} is the most");

    private static void Check(ProtoReader reader, MessageDescriptor schema)
    {
        while (reader.Next())
        {
            switch (schema.FindFieldByNumber(reader.Field))
            {
                case null:
                    break;
                case { FieldType: FieldType.Message } field:
                    Check(reader.Message(), field.MessageType);
                    break;
                case { FieldType: FieldType.String }:
                    reader.String();
                    break;
                case { FieldType: FieldType.Bytes }:
                    reader.Bytes();
                    break;
                case { FieldType: FieldType.Fixed64 }:
                    reader.Fixed64();
                    break;
                case { FieldType: FieldType.UInt32 }:
                    if (reader.UInt64() > uint.MaxValue)
                        throw ProtoReader.Malformed($"field {reader.Field} is too large");
                    break;
                default:
                    reader.UInt64();
                    break;
            }
        }
    }
}
