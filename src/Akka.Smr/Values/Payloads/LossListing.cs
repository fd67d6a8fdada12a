using System.Runtime.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Values.Payloads;

/// <summary>Deserializes a value, and names the members whose values its classes cannot keep; null if there are none.</summary>
[ExtensionApi]
internal static class LossListing
{
    public static object? Decode(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, out string? losses) =>
        Read((serialization, payload), static stored => UserPayload.Decode(stored.serialization, stored.payload), out losses);

    /// <summary>Deserializes a stored value that a client has sent back. Returns null if this code cannot read all of it.</summary>
    /// <exception cref="SerializationException">Payload types are restricted, and the value has one that is not allowed.</exception>
    public static object? DecodeWhole(
        Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, IEnumerable<Type> declared)
    {
        var restriction = UserJson.Of(serialization).AllowedTypesFor(declared)?.Restrict();
        using var rules = PayloadSession.Enter(RulesFor.ReadingRestricted(restriction));
        try
        {
            var value = Decode(serialization, payload, out var losses);
            return losses is null ? value : null;
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            return restriction?.Violation is { } violation ? throw new SerializationException(violation, unreadable) : null;
        }
    }

    public static TValue Read<TStored, TValue>(TStored stored, Func<TStored, TValue> read, out string? losses)
    {
        var session = PayloadSession.Current;
        session.ListsLosses = true;
        try
        {
            var value = read(stored);
            losses = session.LostMembers;
            return value;
        }
        finally
        {
            session.ListsLosses = false;
            session.LostMembers = null;
        }
    }
}
