using System.Buffers.Binary;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Marks;

/// <summary>
/// Marks a request that must be understood whole, and lists the properties that it fills. A reader that lacks a property cannot know its
/// default, so the sender decides that. The mark travels beside the payload; see also <see cref="LoggedMark"/>.
/// </summary>
/// <param name="Bytes">Empty for no mark. Otherwise the byte 1, and a little-endian <see cref="IdOf"/> for each property.</param>
internal readonly record struct RequestMark(ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Stands for every property, in a request whose filled properties are too many or unknown.</summary>
    public const ulong AnyProperty = 0;

    /// <summary>The longest list. With it, the mark fits in the spare bytes of a frame.</summary>
    public const int MaxProperties = 128;

    public bool IsNone => Bytes.IsEmpty;

    public int Count => Math.Min((Bytes.Length - 1) / sizeof(ulong), MaxProperties);

    public ulong this[int index] => BinaryPrimitives.ReadUInt64LittleEndian(Bytes.Span[(1 + (index * sizeof(ulong)))..]);

    /// <summary>Returns the mark for a list of properties.</summary>
    public static RequestMark Of(IReadOnlyList<ulong> properties)
    {
        if (properties.Count > MaxProperties)
            properties = [AnyProperty];
        var bytes = new byte[1 + (properties.Count * sizeof(ulong))];
        bytes[0] = 1;
        for (var i = 0; i < properties.Count; i++)
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(1 + (i * sizeof(ulong))), properties[i]);
        return new RequestMark(bytes);
    }

    /// <summary>Deserializes a stored message with this mark. Throws if this code lacks a property that the message fills.</summary>
    public object? ReadWhole(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload)
    {
        var marked = new MarkedRead(this);
        using var rules = PayloadSession.Enter(RulesFor.ReadingMarked(marked));
        var message = UserPayload.Decode(serialization, payload);
        return marked.Loss is { } loss
            ? throw new UnknownMemberException(
                $"{loss} If newer code has added that property, deploy it on this node. If you have removed the property, put "
                + "[DroppedMember] on the type.")
            : message;
    }

    /// <summary>Identifies a property by the hashes of its place in the request, and of its stored name.</summary>
    public static ulong IdOf(uint place, uint name) => ((ulong)place << 32) | name;

    /// <summary>Returns true if an id may stand for a property with this stored name.</summary>
    public static bool HasName(ulong property, string name) => property == AnyProperty || (uint)property == Fnv.Hash32(name);
}
