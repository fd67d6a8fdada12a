using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;

namespace Akka.Smr.Extensibility;

/// <summary>Serializes the messages of a state machine's entities, with the payload format and the loss check of each use.</summary>
[ExtensionApi]
internal static class EntityMessages
{
    /// <summary>Serializes a message whose bytes this node alone chooses.</summary>
    public static byte[] Encode(Akka.Serialization.Serialization serialization, object? message) =>
        UserPayload.Encode(serialization, message, RulesFor.Message());

    /// <summary>Serializes a message inside the payload that is being written, such as a command in its envelope.</summary>
    public static byte[] EncodeNested(Akka.Serialization.Serialization serialization, object? message) =>
        UserPayload.Encode(serialization, message, RulesFor.Nested());

    /// <summary>Like <see cref="EncodeNested"/>, for an envelope that is also sent outside a payload.</summary>
    public static byte[] EncodeContent(Akka.Serialization.Serialization serialization, object? message) =>
        UserPayload.Encode(serialization, message, RulesFor.Content());

    /// <summary>Like <see cref="EncodeNested"/>, with the loss check for data that is imported from another system.</summary>
    public static byte[] EncodeImported(Akka.Serialization.Serialization serialization, object? message) =>
        UserPayload.Encode(serialization, message, RulesFor.Imported(LossGuard.Imports));

    /// <summary>Serializes a reply that only this replica computes. Throws if it has a loss that the group refuses.</summary>
    public static byte[] EncodeReply(Akka.Serialization.Serialization serialization, StateMachineApi machine, object reply) =>
        UserPayload.Encode(serialization, reply, RulesFor.LocalReply(PayloadFormatVersion.Second, machine.Losses.Replies));

    /// <summary>Serializes a message of a decision, so that all of the group's replicas read the same from it.</summary>
    public static byte[] EncodeDecided(Akka.Serialization.Serialization serialization, object message) =>
        UserPayload.Encode(serialization, message, RulesFor.Sent());

    /// <summary>Like <see cref="EncodeDecided"/>, for the envelope of a timer message or an effect. See <see cref="MarkOf"/>.</summary>
    public static byte[] EncodeScheduled(Akka.Serialization.Serialization serialization, object envelope) =>
        UserPayload.Encode(serialization, envelope, RulesFor.Scheduled());

    /// <summary>Returns the list of filled properties that an envelope stores within <see cref="EncodeScheduled"/>; else empty.</summary>
    public static ReadOnlySpan<byte> MarkOf(Akka.Serialization.Serialization serialization, object message, byte[] nested) =>
        PayloadSession.Rules.StoresMark ? MessageMarks.Of(serialization, message, nested).Bytes.Span : [];

    /// <summary>Deserializes the message in an envelope. Throws if this code lacks a property that its mark lists.</summary>
    public static object? DecodeNested(
        Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> nested, ReadOnlyMemory<byte> mark) =>
        mark.IsEmpty ? UserPayload.Decode(serialization, nested) : new RequestMark(mark).ReadWhole(serialization, nested);

    /// <summary>Deserializes the result of <see cref="EncodeDecided"/>, to check it before it is logged.</summary>
    public static object? ReadBack(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> message)
    {
        using var rules = PayloadSession.Enter(RulesFor.ReadingBack());
        return UserPayload.Decode(serialization, message);
    }

    /// <summary>Deserializes a message of a logged decision. No setting tolerates a comparer that this node lacks.</summary>
    public static object? DecodeDecided(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> message)
    {
        using var rules = PayloadSession.Enter(RulesFor.ReadingForHandler());
        return UserPayload.Decode(serialization, message);
    }

    /// <summary>Deserializes a client's message that has arrived in parts. Like any request, it may name only allowed types.</summary>
    public static object? DecodeFromClient(
        Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> message, IEnumerable<Type> declared)
    {
        var restriction = UserJson.Of(serialization).AllowedTypesFor(declared)?.Restrict();
        using var rules = PayloadSession.Enter(RulesFor.ReadingFromClient(restriction));
        var read = DecodeDecided(serialization, message);
        return restriction?.Violation is { } violation ? throw new InvalidOperationException(violation) : read;
    }

    /// <summary>Compares a message with its deserialized copy. Throws if the group refuses the loss, and otherwise reports it.</summary>
    public static void CheckLoss(
        Akka.Serialization.Serialization serialization, StateMachineApi machine, object original, object read, string purpose)
    {
        if (read.GetType() != original.GetType() || StateComparison.Find(original, read) is not { } loss)
            return;
        loss = loss with { IsOfBoundSerializer = PayloadSerializers.For(serialization, original) is not NewtonSoftJsonSerializer };
        if (machine.Losses.Refuses(loss))
            throw new InvalidOperationException($"The {purpose} {original.GetType().Name} would lose content. {loss.Message}");
        machine.Losses.ReportMessage(loss, purpose);
    }

    /// <summary>Returns the error about a stored member that the message's class lacks; null if there is none.</summary>
    public static Exception? FindUnknownMember(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> message)
    {
        try
        {
            UserPayload.Decode(serialization, UserPayload.MarkAsState(serialization, message.ToArray()));
            return null;
        }
        catch (UnknownMemberException unknown)
        {
            return unknown;
        }
    }

    /// <inheritdoc cref="RequestEncoder.TryEncodeForTest" />
    public static bool TryEncodeForTest(
        ActorSystem system, object request, Type type, out byte[] bytes, [NotNullWhen(false)] out string? error) =>
        RequestEncoder.TryEncodeForTest(system, request, type, out bytes, out error);

    /// <summary>
    /// Members are asked once about each type. An earlier version may read a type only without <see cref="ExtendedContent"/>, so a message
    /// with such content is checked under a second type, which no message can have.
    /// </summary>
    public static Type CheckedTypeOf(object message, byte[] bytes) =>
        ExtendedContent.IsIn(bytes) ? message.GetType().MakeByRefType() : message.GetType();
}
