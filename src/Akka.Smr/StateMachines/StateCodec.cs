using System.Collections.Concurrent;
using Akka.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Values.Code;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Earlier;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Serializes and deserializes the objects of the user's state. It is thread-safe, so code outside the state machine can use it.
/// </summary>
/// <param name="serialization">The actor system's serialization.</param>
/// <param name="type">The type that the state machine's snapshot declares.</param>
internal sealed class StateCodec(Akka.Serialization.Serialization serialization, Type type)
{
    private readonly ConcurrentDictionary<Serializer, bool> _reconfigured = new();

    /// <summary>False if the objects are the product's own, which are not compared with their deserialized copies.</summary>
    public bool IsCompared { get; } = !KnownTypes.IsOwn(type);

    /// <summary>Tells whether all replicas that may read a state have a feature. By default they do, as in a test without a log.</summary>
    public Func<Feature, bool> ReadersHave { get; init; } = static _ => true;

    /// <summary>Serializes an object.</summary>
    public byte[] Encode(object? part, PayloadFormatVersion format) => Encode(part, RulesFor.Payload(PayloadUse.State, format));

    /// <summary>Serializes an object with other rules than those of a snapshot.</summary>
    public byte[] Encode(object? part, PayloadRules rules)
    {
        try
        {
            return UserPayload.MarkAsState(serialization, UserPayload.Encode(serialization, part, rules));
        }
        catch (Exception) when (rules.Format != PayloadFormatVersion.First)
        {
            // Format version 1 supports some unusual types that version 2 rejects, and existing states contain them. The result is verified
            // like any other part.
            if (TryEncodeInFirstFormat(part, rules) is { } bytes)
                return UserPayload.MarkAsState(serialization, bytes);
            throw;
        }
    }

    /// <summary>Deserializes an object. Throws <see cref="UnreadablePartException"/> if that fails or yields another type.</summary>
    public object? Decode(ReadOnlyMemory<byte> bytes)
    {
        string error;
        Exception? cause = null;
        try
        {
            var part = UserPayload.Decode(serialization, bytes);
            if (part is null ? !type.IsValueType || Nullable.GetUnderlyingType(type) is not null : type.IsInstanceOfType(part))
                return part;
            if (ChangedTypes.ConvertRoot(serialization, part, bytes.Span, type) is { } converted)
                return converted;
            error = $"it is deserialized as {part?.GetType().ToString() ?? "nothing"}";
        }
        catch (Exception thrown) when (thrown is not (OutOfMemoryException or InsufficientExecutionStackException))
        {
            (error, cause) = (thrown.Message, thrown);
        }

        try
        {
            if (cause is not (UnknownMemberException or NameDeclarationException)
                && LegacyJsonReader.TryRead(serialization, bytes, type, out var rescued))
                return rescued;
        }
        catch (UnknownMemberException unknown)
        {
            (error, cause) = (unknown.Message, unknown);
        }

        throw new UnreadablePartException(type, error, cause);
    }

    /// <summary>Deserializes an object like <see cref="Decode"/>, and returns what it lacks of the original, or null.</summary>
    public StateLoss? FindLoss(object? original, ReadOnlyMemory<byte> bytes, ComparisonRule rule = ComparisonRule.State)
    {
        using var rules = PayloadSession.Enter(RulesFor.ReadingBack(ReadersHave(Feature.OwnersComparers)));
        return Decode(bytes) is var readBack && IsCompared && StateComparison.Find(original, readBack, rule, Warn) is { } loss
            ? loss with
            {
                IsOfBoundSerializer = original is not null
                    && PayloadSerializers.For(serialization, original) is not NewtonSoftJsonSerializer,
            }
            : null;
    }

    /// <summary>Begins the inspection of the serializers for one snapshot.</summary>
    public SerializerReads InspectSerializers() => new(serialization, _reconfigured);

    private void Warn(Type owner, string warning) => UserJson.Of(serialization).UnknownMembers.WarnOnce(owner, "$references", warning);

    private byte[]? TryEncodeInFirstFormat(object? part, PayloadRules rules)
    {
        try
        {
            return UserPayload.Encode(serialization, part, rules with { Format = PayloadFormatVersion.First });
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // The caller reports the error of format version 2, which has the documented limits.
            return null;
        }
    }
}

/// <summary>A part of the user's state was serialized, but its serializer cannot deserialize it.</summary>
internal sealed class UnreadablePartException(Type type, string error, Exception? cause = null)
    : Exception($"{type} can't be read back from what its serializer wrote: {error.TrimEnd('.')}.", cause)
{
    /// <summary>The remedy while the state is still in memory.</summary>
    public static string RemedyForLiveState =>
        "Bind a serializer that can read it (akka.actor.serialization-bindings), or save the state as a type that can be deserialized, "
        + $"built from records, List<T> and Dictionary<string, T>. {ConverterAdvice.Text}";

    /// <summary>The remedy when the state exists only in the snapshot store.</summary>
    public const string RemedyForStoredState =
        "The stored state is not corrupt and must not be wiped: it is restored as soon as it can be deserialized. "
        + "Declare the old name of a renamed or moved type with [FormerName], or revert the change to the type or the serializer; " +
        "for Akka.NET's JSON serializer, add a converter that reads this type (akka.actor.serialization-settings.json.converters).";
}
