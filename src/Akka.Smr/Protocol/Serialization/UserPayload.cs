using System.Buffers.Binary;
using System.Text;
using Akka.Serialization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization.Json;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// A user's object as bytes. Made once where the object enters, read once on each replica; equal objects give equal bytes on every node.
/// The first byte says what follows:
/// <list type="bullet">
/// <item>0: nothing; it is null, and no serializer's business.</item>
/// <item>1: serializer id (int32), length of the manifest (uint16), manifest (UTF-8), and what the serializer made; all little-endian.</item>
/// <item>2: <see cref="UserJson"/>, for what has no serializer of its own. What it can carry stands there.</item>
/// <item>3: as 1, from one who would have written 2.</item>
/// <item>4: a <see cref="FeedCommand"/>, which is no user's object. It is read whatever serializers the actor system knows.</item>
/// <item>5: that a call is given up, see <see cref="GivenUpCodec"/>.</item>
/// </list>
/// </summary>
internal static class UserPayload
{
    private const byte Null = 0;
    private const byte OfSerializer = 1;
    private const byte OfJson = 2;
    private const byte OfSerializerInSecondForm = 3;
    private const byte OfFeedOrder = 4;

    // Its id in every actor system; it has no manifest.
    private const byte AkkasJson = 1;
    private const int HeaderBytes = 1 + sizeof(int) + sizeof(ushort);

    // A serializer may read a payload inside its own, as that of aggregates does. The product nests three at most.
    private const int MaxNestedPayloads = 16;

    [ThreadStatic]
    private static int _nestedPayloads;

    /// <summary>Null as bytes; nobody changes them.</summary>
    public static byte[] NullPayload { get; } = [Null];

    /// <summary>Makes the bytes of an object in the form that every version reads. What the serializer throws passes through.</summary>
    public static byte[] Encode(Akka.Serialization.Serialization serialization, object? message) =>
        Encode(serialization, message, PayloadUse.State, PayloadFormatVersion.First);

    /// <summary>
    /// Makes the bytes of an object, with whatever serializer is bound to its type. What the serializer throws passes through.
    /// <c>limitDepth</c> is false for entries that are not checked: version 1.0 writes the first form at any depth, and all
    /// replicas must agree.
    /// </summary>
    public static byte[] Encode(
        Akka.Serialization.Serialization serialization, object? message, PayloadUse use, PayloadFormatVersion form, bool limitDepth = true) =>
        message is null ? NullPayload : Encode(0, serialization, message, use, form, limitDepth);

    /// <summary>
    /// Serializes a client's request after <paramref name="room"/> free bytes. Without type names no member can read the first form, so the
    /// second is used from the start.
    /// </summary>
    public static byte[] EncodeBehind(
        int room, Akka.Serialization.Serialization serialization, object message, PayloadUse use, PayloadFormatVersion form)
    {
        var readable = form == PayloadFormatVersion.First && !UserJson.Of(serialization).EncodesTypeNames ? PayloadFormatVersion.Second : form;
        return Encode(room, serialization, message, use, readable, limitDepth: true);
    }

    /// <summary>The form in which a request came, and its reply is to go.</summary>
    public static PayloadFormatVersion FormOf(ReadOnlyMemory<byte> payload) =>
        payload.Span is [OfJson or OfSerializerInSecondForm or OfFeedOrder or GivenUpCodec.Mark, ..] ? PayloadFormatVersion.Second : PayloadFormatVersion.First;

    /// <summary>Form, serializer and manifest: what comes before the serializer's own bytes, or nothing for bytes of an unknown form.</summary>
    public static ReadOnlySpan<byte> HeadOf(ReadOnlySpan<byte> payload)
    {
        if (payload is [OfJson or OfFeedOrder or GivenUpCodec.Mark, ..])
            return payload[..1];
        if (payload.Length < HeaderBytes || payload[0] is not (OfSerializer or OfSerializerInSecondForm))
            return [];
        var length = HeaderBytes + BinaryPrimitives.ReadUInt16LittleEndian(payload[(1 + sizeof(int))..]);
        return length <= payload.Length ? payload[..length] : [];
    }

    /// <summary>What is known of the bytes without reading them, to begin a sentence with.</summary>
    public static string Describe(ReadOnlyMemory<byte> payload)
    {
        var head = HeadOf(payload.Span);
        if (head.IsEmpty)
            return "A message of an unknown form";
        if (head.Length == 1)
            return "A message without a serializer of its own";
        var manifest = Encoding.UTF8.GetString(head[HeaderBytes..]);
        return $"A message of serializer {BinaryPrimitives.ReadInt32LittleEndian(head[1..])}{(manifest.Length > 0 ? $" and manifest '{manifest}'" : "")}";
    }

    /// <summary>Makes the object again. Throws <see cref="InvalidDataException"/> for bytes of another form; what the serializer throws passes through.</summary>
    public static object? Decode(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload)
    {
        var bytes = payload.Span;
        if (bytes is [Null])
            return null;
        if (bytes is [OfJson, .. var json])
            return UserJson.Of(serialization).Read(json);
        if (bytes is [OfFeedOrder, ..])
            return FeedCodec.ReadOrder(payload[1..]);
        if (bytes is [GivenUpCodec.Mark, ..])
            return GivenUpCodec.Read(serialization, payload);
        if (bytes.Length < HeaderBytes || bytes[0] is not (OfSerializer or OfSerializerInSecondForm))
            throw new InvalidDataException("The payload has an unknown form.");
        var manifestBytes = BinaryPrimitives.ReadUInt16LittleEndian(bytes[(1 + sizeof(int))..]);
        if (manifestBytes > bytes.Length - HeaderBytes)
            throw new InvalidDataException("The payload ends too early.");

        var id = BinaryPrimitives.ReadInt32LittleEndian(bytes[1..]);
        var manifest = Encoding.UTF8.GetString(bytes.Slice(HeaderBytes, manifestBytes));
        return Deserialize(serialization, bytes[(HeaderBytes + manifestBytes)..].ToArray(), id, manifest);
    }

    /// <summary>
    /// Makes a reply again for somebody who asked for a type. In the first form a <see cref="Guid"/> was any text, an enum any number and a
    /// text at times a date: who knows what it should be reads it so.
    /// </summary>
    public static object? DecodeReply(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, Type? expected)
    {
        var reply = Decode(serialization, payload);
        return reply is not null && expected?.IsInstanceOfType(reply) == false && payload.Span is [OfSerializer, AkkasJson, 0, 0, 0, 0, 0, .. var json]
            ? UserJson.ReadPlain(json, expected) ?? reply
            : reply;
    }

    private static object? Deserialize(Akka.Serialization.Serialization serialization, byte[] body, int id, string manifest)
    {
        if (id == AkkasJson && AllowedTypes.IsEnforced)
            return UserJson.Of(serialization).ReadFirstFormRestricted(body);
        if (_nestedPayloads >= MaxNestedPayloads)
            throw new InvalidDataException($"The payload contains other payloads more than {MaxNestedPayloads} levels deep.");
        _nestedPayloads++;
        try
        {
            return serialization.Deserialize(body, id, manifest);
        }
        finally
        {
            _nestedPayloads--;
        }
    }

    private static byte[] Encode(
        int room, Akka.Serialization.Serialization serialization, object message, PayloadUse use, PayloadFormatVersion form, bool limitDepth) =>
        message is FeedCommand order ? [.. new byte[room], OfFeedOrder, .. FeedCodec.Write(order)]

            // Refs are written with this node's address, whoever writes them, and whether their actors live or not.
            : Akka.Serialization.Serialization.WithTransport(
                serialization.System,
                (room, serialization, message, use, form, limitDepth),
                static to => Write(to.room, to.serialization, to.message, to.use, to.form, to.limitDepth));

    private static byte[] Write(
        int room, Akka.Serialization.Serialization serialization, object message, PayloadUse use, PayloadFormatVersion form, bool limitDepth)
    {
        var serializer = serialization.FindSerializerFor(message);
        var isDefault = serializer.GetType() == typeof(NewtonSoftJsonSerializer);
        if (isDefault && form == PayloadFormatVersion.Second)
            return UserJson.Of(serialization).Write(message, use, OfJson, room);

        var body = !isDefault ? serializer.ToBinary(message)
            : use == PayloadUse.Request ? UserJson.Of(serialization).WriteInFirstForm(message, limitDepth)
            : Encoding.UTF8.GetBytes(LegacyJsonWriter.Serialize(message, ((NewtonSoftJsonSerializer)serializer).Settings, limitDepth));
        var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, message);
        var manifestBytes = Encoding.UTF8.GetByteCount(manifest);
        if (manifestBytes > ushort.MaxValue)
            throw new ArgumentException($"The manifest of {message.GetType()} has {manifestBytes} bytes; {ushort.MaxValue} is the most.", nameof(message));

        var whole = new byte[room + HeaderBytes + manifestBytes + body.Length];
        var bytes = whole.AsSpan(room);
        bytes[0] = form == PayloadFormatVersion.Second ? OfSerializerInSecondForm : OfSerializer;
        BinaryPrimitives.WriteInt32LittleEndian(bytes[1..], serializer.Identifier);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[(1 + sizeof(int))..], (ushort)manifestBytes);
        Encoding.UTF8.GetBytes(manifest, bytes[HeaderBytes..]);
        body.CopyTo(bytes[(HeaderBytes + manifestBytes)..]);
        return whole;
    }
}
