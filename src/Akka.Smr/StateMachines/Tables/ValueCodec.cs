using System.Buffers.Binary;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Tables;

/// <summary>
/// Converts the values of a table to bytes. A byte array, a <c>long</c> and an <c>int</c> follow a tag, which no <see cref="UserPayload"/>
/// starts with. Any other value is such a payload.
/// </summary>
internal sealed class ValueCodec(Akka.Serialization.Serialization serialization, Type type)
{
    public const byte OfBytes = 255;

    private const byte OfInt64 = 254;
    private const byte OfInt32 = 253;

    private readonly StateCodec _codec = new(serialization, type) { ReadersHave = static feature => PayloadSession.Rules.Has(feature) };

    /// <summary>Serializes a value. The bytes are the only copy, so this throws unless they are deserialized to an equal value.</summary>
    public byte[] Encode(object? value)
    {
        switch (value)
        {
            case byte[] raw when raw.GetType() == typeof(byte[]):
                return [OfBytes, .. raw];
            case long or int:
                var number = new byte[1 + sizeof(long)];
                number[0] = value is long ? OfInt64 : OfInt32;
                BinaryPrimitives.WriteInt64LittleEndian(number.AsSpan(1), value is int small ? small : (long)value);
                return number;
            default:
                var bytes = _codec.Encode(value, RulesFor.Row());
                if (_codec.FindLoss(value, bytes, ComparisonRule.Row) is not { } loss)
                    return bytes;
                if (!loss.IsOfException)
                    throw new InvalidOperationException($"The value cannot be stored in a table. {loss.Message}");
                UserJson.Of(serialization).UnknownMembers.WarnOnce(
                    type, loss.Member, $"{loss.Description} The row is stored without this content. {loss.Remedy}");
                return bytes;
        }
    }

    /// <summary>Deserializes a value. Throws <see cref="UnreadablePartException"/> if that fails or yields another type.</summary>
    public object? Decode(ReadOnlyMemory<byte> bytes)
    {
        object? plain = bytes.Span switch
        {
            [OfBytes, .. var raw] => raw.ToArray(),
            [OfInt64, .. var number] => BinaryPrimitives.ReadInt64LittleEndian(number),
            [OfInt32, .. var number] => BinaryPrimitives.ReadInt32LittleEndian(number),
            _ => null,
        };
        return plain is null ? _codec.Decode(bytes)
            : type.IsInstanceOfType(plain) ? plain
            : throw new UnreadablePartException(type, $"it is deserialized as {plain.GetType()}");
    }
}
