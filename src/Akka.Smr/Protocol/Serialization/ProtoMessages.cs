using System.Runtime.Serialization;
using Akka.Smr.Runtime.Protobuf;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Reads the messages whose classes are generated from <c>smr.proto</c>.</summary>
internal static class ProtoMessages
{
    /// <summary>
    /// Parses untrusted bytes as strictly as <see cref="ProtoReader"/>. Google's parser is more lenient: it skips a known field with the
    /// wrong wire type, replaces invalid UTF-8, and truncates numbers that are too large. So a message that does not serialize back to the
    /// same bytes is checked against the schema. This happens only for corrupt data or data from a newer version. Reflecting on the schema
    /// takes some tens of milliseconds, once per process.
    /// </summary>
    /// <exception cref="SerializationException">The bytes are malformed.</exception>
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

    /// <summary>Checks that a number is not negative.</summary>
    public static long Count(ulong value) => Count((long)value);

    /// <inheritdoc cref="Count(ulong)"/>
    public static long Count(long value) => value >= 0 ? value : throw ProtoReader.Malformed("an index, a term or a duration is negative");

    /// <summary>Checks that a number is between zero and <paramref name="max"/>, for the value of an enum or a small type.</summary>
    public static int Small(uint value, int max) =>
        value <= (uint)max ? (int)value : throw ProtoReader.Malformed($"a number is {value}, and the maximum is {max}");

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
                case { FieldType: FieldType.Fixed64 or FieldType.SFixed64 }:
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
