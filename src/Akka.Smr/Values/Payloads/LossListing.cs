using Akka.Smr.Runtime;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Evolution;

namespace Akka.Smr.Values.Payloads;

/// <summary>Deserializes a value, and names the members whose values its classes cannot keep; null if there are none.</summary>
[ExtensionApi]
internal static class LossListing
{
    public static object? Decode(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, out string? losses) =>
        Read((serialization, payload), static stored => UserPayload.Decode(stored.serialization, stored.payload), out losses);

    /// <summary>
    /// Answers a client that asks whether this code reads all of a stored event. The answer is a Boolean. If the event has a type that is
    /// not allowed, it is the count of <see cref="UnknownNames"/> instead.
    /// </summary>
    public static object CheckEvent(
        Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, IEnumerable<Type> declared,
        Predicate<object> isUsable)
    {
        var restriction = UserJson.Of(serialization).AllowedTypesFor(declared)?.Restrict();
        try
        {
            object? read;
            string? losses;
            using (PayloadSession.Enter(RulesFor.ReadingRestricted(restriction)))
                read = Decode(serialization, payload, out losses);
            return read is not null && losses is null && isUsable(read);
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            return restriction?.Violation is null ? false : UnknownNames.CountIn(serialization, payload.Span);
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
