using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Newtonsoft.Json;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>A message to a shard for one of its aggregates.</summary>
/// <param name="Id">The aggregate's id within its region.</param>
/// <param name="Message">The user's message.</param>
internal closed record AggregateEnvelope(string Id, object Message) : ICommandEnvelope
{
    /// <inheritdoc />
    public ReadOnlyMemory<byte> Payload { get; init; }

    /// <summary>The <see cref="CallMetadata"/> of a command, timer, effect or result; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    /// <summary>The entry of another region or an actor that has started a call, or has decided the answered call; or null.</summary>
    /// <remarks>An effect that is given up is logged as JSON, whose form must not change.</remarks>
    [JsonIgnore]
    public GroupPosition? Cause { get; init; }
}
