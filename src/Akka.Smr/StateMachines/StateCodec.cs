using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The objects of a user's state as bytes, and back again. It holds nothing of the state itself, so that others than its state machine
/// may read with it.
/// </summary>
/// <param name="serialization">The actor system's.</param>
/// <param name="type">What the state machine's snapshot declares.</param>
[ExtensionApi]
internal sealed class StateCodec(Akka.Serialization.Serialization serialization, Type type)
{
    /// <summary>Makes the bytes of an object.</summary>
    public byte[] Encode(object? part, PayloadFormatVersion form)
    {
        try
        {
            return UserPayload.Encode(serialization, part, PayloadUse.State, form);
        }
        catch (Exception) when (form != PayloadFormatVersion.First)
        {
            // The first form carries some odd types that the second refuses, and states of them have been saved so. It is read back like any other.
            if (TryEncodeInFirstForm(part) is { } bytes)
                return bytes;
            throw;
        }
    }

    /// <summary>Makes the object again. Throws <see cref="UnreadablePartException"/> if that can't be done, or gives one of another type.</summary>
    public object? Decode(ReadOnlyMemory<byte> bytes)
    {
        string trouble;
        Exception? cause = null;
        try
        {
            var part = UserPayload.Decode(serialization, bytes);
            if (part is null ? !type.IsValueType || Nullable.GetUnderlyingType(type) is not null : type.IsInstanceOfType(part))
                return part;
            trouble = $"it comes back as {part?.GetType().ToString() ?? "nothing"}";
        }
        catch (Exception thrown) when (thrown is not (OutOfMemoryException or InsufficientExecutionStackException))
        {
            (trouble, cause) = (thrown.Message, thrown);
        }

        return LegacyJsonReader.TryRead(serialization, bytes, type, out var rescued) ? rescued : throw new UnreadablePartException(type, trouble, cause);
    }

    private byte[]? TryEncodeInFirstForm(object? part)
    {
        try
        {
            return UserPayload.Encode(serialization, part, PayloadUse.State, PayloadFormatVersion.First);
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // The caller reports the error of the second form, which has the documented limits.
            return null;
        }
    }
}

/// <summary>A part of a user's state stands there as bytes, and its serializer does not make the object of them again.</summary>
[ExtensionApi]
internal sealed class UnreadablePartException(Type type, string trouble, Exception? cause = null)
    : Exception($"{type} can't be read back from what its serializer wrote: {trouble.TrimEnd('.')}.", cause)
{
    /// <summary>For a state that is there.</summary>
    public const string WhileItLives =
        "Bind a serializer that can read it (akka.actor.serialization-bindings), or save the state as a type that comes back, of records, List<T> and Dictionary<string, T>.";

    /// <summary>For one that stands in a store, and nowhere else any more.</summary>
    public const string OnceItIsStored =
        "It is not damaged, and must not be wiped: it comes back as soon as its bytes can be read. Bring back the type as it was, or the serializer; " +
        "for Akka's own JSON, give it a converter that reads this type (akka.actor.serialization-settings.json.converters).";
}
