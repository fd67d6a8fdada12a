using Akka.Smr.Runtime;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Values.Payloads;

/// <summary>Deserializes a value, and names the members whose values its classes cannot keep; null if there are none.</summary>
[ExtensionApi]
internal static class LossListing
{
    public static object? Decode(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, out string? losses) =>
        Read((serialization, payload), static stored => UserPayload.Decode(stored.serialization, stored.payload), out losses);

    /// <summary>Like <see cref="Decode"/>, for a client's bytes. If payload types are restricted, others than these fail.</summary>
    public static object? DecodeDeclared(
        Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, IEnumerable<Type> declared, out string? losses)
    {
        var restriction = UserJson.Of(serialization).AllowedTypesFor(declared)?.Restrict();
        using var rules = PayloadSession.Enter(RulesFor.ReadingRestricted(restriction));
        return Decode(serialization, payload, out losses);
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
