using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>What a shard is told for one of its aggregates.</summary>
/// <param name="Id">The aggregate's, within its region.</param>
/// <param name="Message">What it is told.</param>
internal abstract record AggregateEnvelope(string Id, object Message) : ICommandEnvelope
{
    /// <inheritdoc />
    public ReadOnlyMemory<byte> Payload { get; init; }
}
