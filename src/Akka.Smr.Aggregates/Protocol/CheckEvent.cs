using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Asks a shard's leader whether its code reads an event without any loss. The reply is a Boolean.</summary>
/// <param name="Body">The application's event, as it is stored.</param>
internal sealed record CheckEvent(byte[] Body) : IRegionMessage;
