using Akka.Smr.Protocol.Keys;
using Akka.Smr.Values.Code;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Deserializes user messages and finds their handlers. A replica has two readers: one in the state machine's actor, and one in the replica
/// actor, which validates commands before they enter the log. They share no mutable state.
/// </summary>
internal sealed class CommandReader(
    HandlerTable handlers, Akka.Serialization.Serialization serialization, NonDeterministicFailure failureClassifier)
{
    private readonly AllowedTypes? _allowed = UserJson.Of(serialization).AllowedTypesFor(handlers.MessageTypes);

    /// <summary>The type of the snapshot's parts; null if there is none.</summary>
    public Type? SnapshotType { get; init; }

    public KeptMembers Kept => field ??= new(SnapshotType, serialization);

    // Validators compare their refusals, so those must not depend on the release.
    private AllowedTypes? AllowedWithoutCases =>
        field ??= UserJson.Of(serialization).AllowedTypesFor(handlers.MessageTypes, hasUnionCases: false);

    /// <summary>Returns the declared message types, with the cases of unions if a feature level has those.</summary>
    public IEnumerable<Type> MessageTypesAt(int level) => handlers.MessageTypes.Concat(level >= Feature.UnionCases.Level
        ? handlers.MessageTypes.SelectMany(UnionType.CasesWithin).Where(type => DeclaredSerializers.Exists(serialization, type))
        : []);

    /// <summary>
    /// Like <see cref="Read"/>, for a request that is not in the log yet: it may name only <see cref="AllowedTypes"/>. Committed entries
    /// are never restricted, because their results must not depend on a node's settings.
    /// </summary>
    public Handler? ReadFromClient(
        ReadOnlyMemory<byte> payload, bool isQuery, out object message, out string invalid, out bool isTypeForbidden,
        bool hasUnionCases = true)
    {
        var restriction = (hasUnionCases ? _allowed : AllowedWithoutCases)?.Restrict();
        using var rules = PayloadSession.Enter(RulesFor.ReadingRequest(restriction, hasUnionCases));
        var handler = Read(payload, isQuery, out message, out invalid, hasUnionCases);
        isTypeForbidden = restriction?.Violation is not null;
        invalid = restriction?.Violation ?? invalid;
        return isTypeForbidden ? null : handler;
    }

    /// <summary>Like <see cref="ReadFromClient"/>, but fails for values that need a higher feature level.</summary>
    public Handler? ReadAtLevel(int level, ReadOnlyMemory<byte> payload, bool isQuery, out object message, out string invalid)
    {
        using var rules = PayloadSession.Enter(RulesFor.CheckingAt(level));
        return ReadFromClient(payload, isQuery, out message, out invalid, out _, hasUnionCases: level >= Feature.UnionCases.Level);
    }

    /// <summary>Reads a client's query, and returns its handler or the rejection. Newer code may serve a marked query later.</summary>
    public Handler? ReadQuery(
        ReadOnlyMemory<byte> payload, RequestMark mark, out object query, out (string Text, ReasonCode Code) rejection)
    {
        var marked = mark.IsNone ? null : new MarkedRead(mark);
        using var rules = PayloadSession.Enter(RulesFor.ReadingMarked(marked));
        var handler = ReadUnlogged(payload, isQuery: true, isFromClient: true, out query, out var invalid, out var isTypeForbidden);
        if (handler is not null && marked?.Loss is { } loss)
        {
            rejection = ($"The replica cannot answer the query: {loss} Send it again after the deployment.", ReasonCode.UnknownProperty);
            return null;
        }

        // A query that was read, but has no handler or is a command, is the caller's mistake.
        var needsNewerCode = marked is not null && !isTypeForbidden && ReferenceEquals(query, string.Empty);
        rejection = (invalid, needsNewerCode ? ReasonCode.UnsupportedByMember : ReasonCode.None);
        return handler;
    }

    /// <summary>Answers <see cref="CheckPublishedEvent"/>. The bytes come from a client, so <see cref="AllowedTypes"/> apply.</summary>
    public object CheckEvent(ReadOnlyMemory<byte> published) =>
        LossListing.CheckEvent(serialization, published, handlers.MessageTypes, static _ => true);

    /// <summary>Returns the reason why this replica cannot run a command, or null if it can.</summary>
    public string? ObjectionTo(ReadOnlyMemory<byte> payload, bool isFromClient, out object command, out bool isTypeForbidden) =>
        ReadUnlogged(KeyedPayload.CommandOf(payload), isQuery: false, isFromClient, out command, out var invalid, out isTypeForbidden)
            is null ? invalid : null;

    /// <summary>Returns true if a command that has been read needs <see cref="Feature.UnionCases"/>.</summary>
    public bool Converts(object command) => handlers.For(command)?.Converts(command) == true;

    /// <summary>Returns false for an <see cref="ICompositeCommand"/> with a part that has no handler here.</summary>
    public bool HandlesPartsOf(object command) => command is not ICompositeCommand composite
        || composite.Parts.All(part => handlers.For(part) is { } handler && handler.ValidationError(part) is null);

    /// <summary>
    /// Deserializes bytes that a handler has just produced, and returns the error, or null on success. Throws if the failure may be local
    /// to this replica. The bytes come from the handler and not from a client, so the handler's rule applies.
    /// </summary>
    /// <param name="payload">The bytes.</param>
    /// <param name="isCommand">Whether the result must also have a command handler.</param>
    public string? ReadBackError(ReadOnlyMemory<byte> payload, bool isCommand)
    {
        using var rules = PayloadSession.Enter(RulesFor.ReadingBack());
        try
        {
            var message = UserPayload.Decode(serialization, payload);
            if (message is null)
                return "its serializer returns null";
            return isCommand && Find(message, isQuery: false, out _, out var invalid) is null
                ? $"it is deserialized as another type, and {invalid}" : null;
        }
        catch (Exception thrown) when (!NonDeterministicFailure.InHandler(thrown))
        {
            return thrown.GetBaseException().Message;
        }
    }

    /// <summary>
    /// Deserializes a message and returns its handler, or null and the reason why there is none. An exception from this method is a failure
    /// of this replica, not of the payload.
    /// </summary>
    public Handler? Read(ReadOnlyMemory<byte> payload, bool isQuery, out object message, out string invalid, bool hasUnionCases = true)
    {
        try
        {
            return Find(Decode(payload), isQuery, out message, out invalid, hasUnionCases);
        }
        catch (Exception thrown) when (!failureClassifier.InPayload(thrown, payload.Length))
        {
            message = string.Empty;
            var mayNeedConverter = PayloadSession.Rules.IsFromClient && thrown is JsonException or { InnerException: JsonException };
            invalid = $"The message can't be read: {thrown.Message}" + (mayNeedConverter ? $" {ConverterAdvice.Text}" : "");
            return null;
        }
    }

    /// <summary>
    /// Deserializes a command that every member has confirmed it can run, and returns its handler. Any failure throws: resource exhaustion
    /// is rethrown unchanged, and everything else becomes an <see cref="UnknownCommandException"/>.
    /// </summary>
    public Handler ReadVetted(ReadOnlyMemory<byte> payload, out object command)
    {
        using var rules = PayloadSession.Enter(RulesFor.ReadingForHandler());
        string why;
        try
        {
            if (Find(UserPayload.Decode(serialization, payload), isQuery: false, out command, out why) is { } handler)
                return handler;
        }
        catch (Exception thrown) when (!NonDeterministicFailure.IsResourceExhaustion(thrown))
        {
            throw new UnknownCommandException($"{UserPayload.Describe(payload)} can't be read: {thrown.Message}", thrown);
        }

        throw new UnknownCommandException(why);
    }

    /// <summary>Nothing is committed yet, so a missing assembly is no reason to stop. It throws only on resource exhaustion.</summary>
    private Handler? ReadUnlogged(
        ReadOnlyMemory<byte> payload, bool isQuery, bool isFromClient, out object message, out string invalid, out bool isTypeForbidden)
    {
        isTypeForbidden = false;
        try
        {
            if (isFromClient)
                return ReadFromClient(payload, isQuery, out message, out invalid, out isTypeForbidden);
            using var rules = PayloadSession.Enter(RulesFor.ReadingUnlogged());
            return Read(payload, isQuery, out message, out invalid);
        }
        catch (Exception thrown) when (!NonDeterministicFailure.IsResourceExhaustion(thrown))
        {
            var cause = thrown.GetBaseException();
            message = string.Empty;
            invalid = $"{cause.GetType().Name}: {cause.Message}";
            return null;
        }
    }

    /// <summary>
    /// Retries once after resource exhaustion. A temporary shortage passes, whereas a payload that needs too much memory fails again.
    /// </summary>
    private object? Decode(ReadOnlyMemory<byte> payload)
    {
        using var rules = PayloadSession.Enter(RulesFor.ReadingForHandler());
        try
        {
            return UserPayload.Decode(serialization, payload);
        }
        catch (Exception thrown) when (NonDeterministicFailure.IsResourceExhaustion(thrown))
        {
            return UserPayload.Decode(serialization, payload);
        }
    }

    private Handler? Find(object? message, bool isQuery, out object found, out string invalid, bool hasUnionCases = true)
    {
        found = message ?? string.Empty;
        invalid = string.Empty;
        var handler = message is null ? null : handlers.For(message, hasUnionCases);
        if (handler?.IsQuery == isQuery)
        {
            invalid = handler.ValidationError(found) ?? string.Empty;
            return invalid.Length == 0 ? handler : null;
        }

        // The text may be part of a digest.
        var type = hasUnionCases || message is null ? UnionType.Describe(message) : message.GetType().ToString();
        invalid = $"{type} is {(handler is null ? "not handled" : isQuery ? "a command" : "a query")} here.";
        return null;
    }
}
