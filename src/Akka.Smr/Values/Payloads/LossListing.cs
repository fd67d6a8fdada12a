using Akka.Smr.Runtime;

namespace Akka.Smr.Values.Payloads;

/// <summary>Deserializes a value, and names the members whose values its classes cannot keep; null if there are none.</summary>
[ExtensionApi]
internal static class LossListing
{
    public static object? Decode(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, out string? losses) =>
        Read((serialization, payload), static stored => UserPayload.Decode(stored.serialization, stored.payload), out losses);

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
