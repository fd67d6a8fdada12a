using System.Buffers.Binary;
using System.Text;
using Akka.Serialization;
using Akka.Smr.Calls;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Serializers;

namespace Akka.Smr.Values.Payloads;

/// <summary>
/// The byte encoding of a user's object. An object is serialized once, where it enters the system, and deserialized once on each replica.
/// Equal objects produce equal bytes on every node. The first byte selects the format:
/// <list type="bullet">
/// <item>0: null; no serializer is involved and nothing follows.</item>
/// <item>1: serializer id (int32), length of the manifest (uint16), manifest (UTF-8), and the serializer's output. Numbers are
/// little-endian.</item>
/// <item>2: <see cref="UserJson"/>, for objects without their own serializer. That class lists the supported types. A
/// <see cref="LoggedMark"/> may follow.</item>
/// <item>3: like 1, from a writer that uses a later payload format than the first.</item>
/// <item>4: a <see cref="FeedCommand"/>, which is not a user's object. It is readable regardless of the actor system's serializers.</item>
/// <item>5: an abandoned effect; see <see cref="GivenUpCodec"/>.</item>
/// <item>6: <see cref="StateMachines.EffectCompleted"/>; nothing follows.</item>
/// <item>7 and 8: a call to an aggregate, and its answer; see <see cref="AggregateCallCodec"/>.</item>
/// <item>9 and 10: the queries <see cref="CheckPublishedEvent"/> and <see cref="CountCalls"/>, which need no handler.</item>
/// <item>16 and 17 are reserved for <see cref="Protocol.Keys.KeyedPayload"/>.</item>
/// </list>
/// </summary>
[ExtensionApi]
internal static class UserPayload
{
    private const byte Null = 0;
    private const byte OfSerializer = 1;
    private const byte OfJson = 2;
    private const byte OfSerializerInSecondFormat = 3;
    private const byte OfFeedCommand = 4;
    private const byte OfEffectCompleted = 6;

    // The id of Akka.NET's JSON serializer in every actor system. It uses no manifest.
    private const byte AkkaJsonSerializerId = 1;
    private const int HeaderBytes = 1 + sizeof(int) + sizeof(ushort);

    // A serializer may read a payload inside its own, as that of aggregates does. The product nests four at most.
    private const int MaxNestedPayloads = 16;

    /// <summary>The encoding of null. Must not be modified.</summary>
    public static byte[] NullPayload { get; } = [Null];

    /// <summary>
    /// Serializes an object after <paramref name="reservedBytes"/> unused bytes, with the serializer that is bound to its type. The rules
    /// come from <see cref="RulesFor"/>. Exceptions of the serializer and of the rules' check propagate.
    /// </summary>
    public static byte[] Encode(Akka.Serialization.Serialization serialization, object? message, PayloadRules rules, int reservedBytes = 0)
    {
        if (message is null)
            return NullPayload;
        if (message is StateMachines.EffectCompleted)
            return [.. new byte[reservedBytes], OfEffectCompleted];
        if (message is FeedCommand command)
            return [.. new byte[reservedBytes], OfFeedCommand, .. FeedCommandCodec.Write(command)];
        if (message is CheckPublishedEvent check)
            return [.. new byte[reservedBytes], CheckPublishedEvent.FormatByte, .. check.Payload.Span];
        if (message is CountCalls count)
            return [.. new byte[reservedBytes], CountCalls.FormatByte, .. count.Write()];
        if (message is AggregateCall call)
            return [.. new byte[reservedBytes], .. AggregateCallCodec.Write(serialization, call, rules)];
        if (message is CommandAnswered answer)
            return [.. new byte[reservedBytes], .. AggregateCallCodec.Write(serialization, answer, rules)];
        using var scope = PayloadSession.Enter(rules);

        // Actor refs are written with this node's address, regardless of the calling thread and of whether their actors are alive.
        return Akka.Serialization.Serialization.WithTransport(serialization.System, (serialization, message, reservedBytes), static to =>
        {
            var bytes = Serialize(to.serialization, to.message, to.reservedBytes);
            PayloadSession.Rules.Check?.Verify(to.serialization, to.message, bytes.AsMemory(to.reservedBytes));
            return bytes;
        });
    }

    /// <summary>Serializes an object with <see cref="RulesFor.Payload"/>, by default in the format that every version reads.</summary>
    public static byte[] Encode(
        Akka.Serialization.Serialization serialization, object? message, PayloadUse use = PayloadUse.State,
        PayloadFormatVersion format = PayloadFormatVersion.First) => Encode(serialization, message, RulesFor.Payload(use, format));

    /// <summary>Returns the format of a request, which is also the format of its reply.</summary>
    public static PayloadFormatVersion FormatOf(ReadOnlyMemory<byte> payload) =>
        payload.Span is [OfJson or OfSerializerInSecondFormat or OfFeedCommand or GivenUpCodec.FormatByte, ..]
            ? PayloadFormatVersion.Second
            : PayloadFormatVersion.First;

    /// <summary>Returns the <see cref="UserJson"/> of a payload; empty if it has another format.</summary>
    public static ReadOnlySpan<byte> JsonOf(ReadOnlySpan<byte> payload) =>
        payload is [OfJson, ..] ? payload[1..^LoggedMark.LengthIn(payload)] : [];

    public static bool IsEffectCompleted(ReadOnlySpan<byte> payload) => payload is [OfEffectCompleted];

    /// <summary>Returns true if Hyperion has written the payload.</summary>
    public static bool IsOfHyperion(ReadOnlySpan<byte> payload) =>
        HeadOf(payload).Length >= HeaderBytes && BinaryPrimitives.ReadInt32LittleEndian(payload[1..]) == HyperionManifests.SerializerId;

    /// <summary>Returns true if the payload is JSON of the fourth format.</summary>
    public static bool HasAllMembers(ReadOnlySpan<byte> payload) => payload is [OfJson, UserJson.CompleteMark, ..];

    /// <summary>Returns true if the payload is JSON of the fourth format, and has no value that only this format stores.</summary>
    public static bool FitsSecondFormat(ReadOnlySpan<byte> payload) =>
        HasAllMembers(payload) && !ExtendedContent.IsIn(payload) && !UnpairedSurrogates.AreIn(payload);

    /// <summary>Returns true if the payload is JSON of an earlier format, in which a missing member may have been unset.</summary>
    public static bool OmitsMembers(ReadOnlySpan<byte> payload) =>
        payload is [OfJson, not UserJson.CompleteMark, ..] || IsAkkaJson(payload);

    /// <summary>Returns true if bytes contain a payload that needs <see cref="Feature.CommonTypes"/>.</summary>
    public static bool NeedsCommonTypes(ReadOnlySpan<byte> bytes) => ExtendedContent.HasStandIn(bytes);

    /// <summary>Returns true if the payload is in Akka.NET's own JSON.</summary>
    public static bool IsAkkaJson(ReadOnlySpan<byte> payload) => payload is [OfSerializer, AkkaJsonSerializerId, 0, 0, 0, 0, 0, ..];

    /// <summary>
    /// Marks a payload as stored state, so that <see cref="Decode"/> refuses it if it has a member that its class lacks. The output of a
    /// user's serializer is returned unchanged.
    /// </summary>
    public static byte[] MarkAsState(Akka.Serialization.Serialization serialization, byte[] payload) =>
        payload is [OfJson, ..] || (IsAkkaJson(payload) && HasAkkaJson(serialization))
            ? [.. payload, UnknownMembers.StateMark]
            : payload;

    /// <summary>
    /// Returns the header that precedes the serializer's output: format byte, serializer id and manifest. Empty for an unknown format.
    /// </summary>
    public static ReadOnlySpan<byte> HeadOf(ReadOnlySpan<byte> payload)
    {
        if (payload is [OfJson or OfFeedCommand or GivenUpCodec.FormatByte, ..])
            return payload[..1];
        if (payload.Length < HeaderBytes || payload[0] is not (OfSerializer or OfSerializerInSecondFormat))
            return [];
        var length = HeaderBytes + BinaryPrimitives.ReadUInt16LittleEndian(payload[(1 + sizeof(int))..]);
        return length <= payload.Length ? payload[..length] : [];
    }

    /// <summary>Returns the serializer id and the manifest of a payload; null if it has no serializer of its own.</summary>
    public static (int Serializer, string Manifest)? TypeOf(ReadOnlySpan<byte> payload) =>
        HeadOf(payload) is { Length: >= HeaderBytes } head
            ? (BinaryPrimitives.ReadInt32LittleEndian(head[1..]), Encoding.UTF8.GetString(head[HeaderBytes..]))
            : null;

    /// <summary>Returns true if a payload may exceed the group's <see cref="GroupSettings.MaxCommandBytes"/>.</summary>
    public static bool IsExempt(ReadOnlySpan<byte> payload, GroupSettings group) =>
        group.ExemptMessages?.Allow(TypeOf(payload), payload.Length) == true;

    /// <summary>Returns the header with which the second and third formats precede the output of a serializer.</summary>
    public static byte[] HeadFor(int serializerId, string manifest)
    {
        var head = new byte[HeaderBytes + Encoding.UTF8.GetByteCount(manifest)];
        WriteHead(head, OfSerializerInSecondFormat, serializerId, manifest);
        return head;
    }

    /// <summary>Describes a payload from its header alone, as the start of a sentence.</summary>
    public static string Describe(ReadOnlyMemory<byte> payload) => TypeOf(payload.Span) switch
    {
        (var serializer, "") => $"A message of serializer {serializer}",
        var (serializer, manifest) => $"A message of serializer {serializer} and manifest '{manifest}'",
        null => HeadOf(payload.Span).IsEmpty ? "A message in an unknown format" : "A message without a serializer of its own",
    };

    /// <summary>
    /// Deserializes an object. Throws <see cref="InvalidDataException"/> for an unknown format. Exceptions of the serializer propagate.
    /// </summary>
    public static object? Decode(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload)
    {
        var bytes = payload.Span;
        if (bytes is [Null])
            return null;
        if (IsEffectCompleted(bytes))
            return StateMachines.EffectCompleted.Instance;
        if (bytes is [OfJson, .. var json])
            return LoggedMark.LengthIn(bytes) > 0 ? LoggedMark.Read(serialization, payload) : UserJson.Of(serialization).Read(json);
        if (bytes is [OfFeedCommand, ..])
            return FeedCommandCodec.Read(payload[1..]);
        if (bytes is [GivenUpCodec.FormatByte, ..])
            return GivenUpCodec.Read(serialization, payload);
        if (AggregateCallCodec.IsOne(bytes))
            return ReadCall(serialization, payload);
        if (bytes.Length < HeaderBytes || bytes[0] is not (OfSerializer or OfSerializerInSecondFormat))
            throw new InvalidDataException("The payload has an unknown format.");
        var manifestBytes = BinaryPrimitives.ReadUInt16LittleEndian(bytes[(1 + sizeof(int))..]);
        if (manifestBytes > bytes.Length - HeaderBytes)
            throw new InvalidDataException("The payload ends too early.");

        var id = BinaryPrimitives.ReadInt32LittleEndian(bytes[1..]);
        var manifest = Encoding.UTF8.GetString(bytes.Slice(HeaderBytes, manifestBytes));
        return Deserialize(serialization, bytes[(HeaderBytes + manifestBytes)..].ToArray(), id, manifest);
    }

    /// <summary>
    /// Deserializes a reply for a caller that expects a type. The first format writes a <see cref="Guid"/> as a plain string and an enum as
    /// a number, and may read a string as a date. The expected type restores such values.
    /// </summary>
    public static object? DecodeReply(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, Type? expected)
    {
        var reply = Decode(serialization, payload);
        return reply is not null && expected?.IsInstanceOfType(reply) == false
            && payload.Span is [OfSerializer, AkkaJsonSerializerId, 0, 0, 0, 0, 0, .. var json]
            ? UserJson.ReadPlain(json, expected) ?? reply
            : reply;
    }

    private static bool HasAkkaJson(Akka.Serialization.Serialization serialization) =>
        UserJson.Of(serialization).IsAkkaSerializerRegistered;

    private static object? Deserialize(Akka.Serialization.Serialization serialization, byte[] body, int id, string manifest)
    {
        if (id == AkkaJsonSerializerId && (AllowedTypes.IsEnforced || (manifest.Length == 0 && HasAkkaJson(serialization))))
        {
            return Akka.Serialization.Serialization.WithTransport(
                serialization.System, (serialization, body), static from => UserJson.Of(from.serialization).ReadLegacy(from.body));
        }

        AllowedTypes.CheckSerializer(serialization, id, manifest);
        var session = EnterNestedRead();
        try
        {
            var value = RemotingSerializers.Deserialize(serialization, body, id, manifest);
            if (id == HyperionManifests.SerializerId)
                HyperionManifests.Verify(serialization, body);
            if (id == HyperionManifests.SerializerId && PayloadSession.Rules.IsFromClient && value is not null)
                PayloadSerializers.ThrowIfJsonIsExpected(serialization, value.GetType());
            return value;
        }
        finally
        {
            session.NestedReads--;
        }
    }

    private static object ReadCall(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload)
    {
        var session = EnterNestedRead();
        try
        {
            return AggregateCallCodec.Read(serialization, payload);
        }
        finally
        {
            session.NestedReads--;
        }
    }

    private static PayloadSession EnterNestedRead()
    {
        var session = PayloadSession.Current;
        if (session.NestedReads >= MaxNestedPayloads)
            throw new InvalidDataException($"The payload contains other payloads more than {MaxNestedPayloads} levels deep.");
        session.NestedReads++;
        return session;
    }

    private static byte[] Serialize(Akka.Serialization.Serialization serialization, object message, int reservedBytes)
    {
        ref readonly var rules = ref PayloadSession.Rules;
        var (use, format, limitDepth) = (rules.Use, rules.WrittenFormat, rules.LimitsDepth);
        var chosen = rules.Variant?.For(message);
        var serializer = chosen?.Serializer ?? PayloadSerializers.For(serialization, message);
        var isDefault = serializer.GetType() == typeof(NewtonSoftJsonSerializer);
        if (isDefault ? format != PayloadFormatVersion.First : chosen is null && NeedsEscapes(message, serializer, format))
            return UserJson.Of(serialization).Write(message, use, OfJson, reservedBytes, format);

        var body = !isDefault ? serializer.ToBinary(message)
            : use == PayloadUse.Request ? UserJson.Of(serialization).WriteLegacy(message, limitDepth)
            : UserJson.Of(serialization).WriteLegacyOutput(message, limitDepth);
        var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, message);
        var manifestBytes = Encoding.UTF8.GetByteCount(manifest);
        if (manifestBytes > ushort.MaxValue)
            throw new ArgumentException(
                $"The manifest of {message.GetType()} has {manifestBytes} bytes, and the limit is {ushort.MaxValue}.", nameof(message));

        var whole = new byte[reservedBytes + HeaderBytes + manifestBytes + body.Length];
        var bytes = whole.AsSpan(reservedBytes);
        var formatByte = format == PayloadFormatVersion.First ? OfSerializer : OfSerializerInSecondFormat;
        WriteHead(bytes, formatByte, chosen?.Id ?? serializer.Identifier, manifest);
        body.CopyTo(bytes[(HeaderBytes + manifestBytes)..]);
        return whole;
    }

    /// <summary>
    /// Returns true for a string in which Akka.Remote's serializer would replace an unpaired surrogate. A variant does replace it, and so
    /// matches the receipt of a leader that has read the text from an earlier format.
    /// </summary>
    private static bool NeedsEscapes(object message, Serializer serializer, PayloadFormatVersion format) =>
        format == PayloadFormatVersion.Fourth && message is string text && RemotingSerializers.Contains(serializer)
        && Identifiers.Problem(text, "text") is not null;

    private static void WriteHead(Span<byte> bytes, byte formatByte, int serializerId, string manifest)
    {
        bytes[0] = formatByte;
        BinaryPrimitives.WriteInt32LittleEndian(bytes[1..], serializerId);
        var manifestBytes = Encoding.UTF8.GetBytes(manifest, bytes[HeaderBytes..]);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[(1 + sizeof(int))..], (ushort)manifestBytes);
    }
}
