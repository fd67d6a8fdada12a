using Akka.Smr.StateMachines;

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
}
