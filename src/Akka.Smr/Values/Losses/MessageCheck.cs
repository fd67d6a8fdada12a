using System.Runtime.InteropServices;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Losses;

/// <summary>
/// Compares a sample of the application's messages with their deserialized copies: the 1st, 2nd, 4th, 8th and so on of each type. The first
/// alone could have nothing to lose. The sample differs between replicas and replays, so a result must never depend on it.
/// </summary>
internal sealed class MessageCheck
{
    private readonly Dictionary<Type, long> _uses = [];

    /// <summary>True to check every message, as tests do.</summary>
    public bool ChecksAll { get; init; }

    /// <summary>Counts a use of the message's type, and returns true if this message is part of the sample.</summary>
    public bool IsDue(object message) =>
        (long.IsPow2(++CollectionsMarshal.GetValueRefOrAddDefault(_uses, message.GetType(), out _)) || ChecksAll)
        && !KnownTypes.IsOwn(message.GetType());

    /// <summary>Returns what a message loses in serialization, or null. It never throws: other checks report unreadable messages.</summary>
    /// <param name="serialization">The actor system's serialization.</param>
    /// <param name="message">The message.</param>
    /// <param name="bytes">The serialized message; null to serialize it.</param>
    public static StateLoss? FindLoss(Akka.Serialization.Serialization serialization, object message, byte[]? bytes = null)
    {
        try
        {
            bytes ??= UserPayload.Encode(serialization, message, PayloadUse.Request, PayloadFormatVersion.Fourth);
            using var rules = PayloadSession.Enter(RulesFor.ReadingBack());
            return StateComparison.Find(message, UserPayload.Decode(serialization, bytes));
        }
        catch (Exception)
        {
            return null;
        }
    }
}
