using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>To the ref of a shard: a message to one of its aggregates.</summary>
/// <param name="Id">The aggregate's.</param>
/// <param name="Message">What it is told.</param>
internal sealed record Addressed(string Id, object Message) : IEntityMessage, INoSerializationVerificationNeeded
{
    /// <inheritdoc />
    public object For(MessageKind handling) => handling == MessageKind.Query ? new AggregateQuery(Id, Message) : new AggregateCommand(Id, Message);
}
