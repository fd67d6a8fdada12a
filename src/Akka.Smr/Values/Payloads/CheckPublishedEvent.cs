using Akka.Smr.Runtime;

namespace Akka.Smr.Values.Payloads;

/// <summary>
/// Asks a replica of any state machine whether its code reads a published event without any loss. The reply is that of
/// <see cref="LossListing.CheckEvent"/>.
/// </summary>
/// <param name="Payload">The event, as it is stored.</param>
[ExtensionApi]
internal sealed record CheckPublishedEvent(ReadOnlyMemory<byte> Payload)
{
    /// <summary>The byte that precedes the event, distinct from the others that start a <see cref="UserPayload"/>.</summary>
    public const byte FormatByte = 9;
}
