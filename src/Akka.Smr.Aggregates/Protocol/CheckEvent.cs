using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Asks a replica of a shard whether its code reads an event without any loss, as an actor's replica is asked.</summary>
/// <param name="Body">The application's event, as it is stored.</param>
internal sealed record CheckEvent(byte[] Body) : IRegionMessage
{
    /// <summary>True if the sender understands a count as the reply. Version 2.0.0 does not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TakesCount { get; init; }
}
