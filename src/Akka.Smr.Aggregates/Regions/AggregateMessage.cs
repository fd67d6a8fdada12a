using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>A message to a shard's proxy for one of the shard's aggregates.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Message">The user's message.</param>
internal sealed record AggregateMessage(string Id, object Message) : IEntityMessage, INoSerializationVerificationNeeded
{
    /// <summary>The idempotency key of a command; null for none.</summary>
    public RequestKey? Key { get; init; }

    /// <summary>Null unless the caller gets the aggregate's version.</summary>
    public TypedCall? Call { get; init; }

    /// <summary>The metadata of a typed command; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    /// <inheritdoc cref="AggregateEnvelope.Cause" />
    public GroupPosition? Cause { get; init; }

    /// <inheritdoc cref="AggregateCommand.RouteIndex" />
    public long? RouteIndex { get; set; }

    string IEntityMessage.OrderedEntity => Id;

    /// <inheritdoc />
    public object For(MessageKind kind) => kind == MessageKind.Query
        ? new AggregateQuery(Id, Message) { WantsVersion = Call is not null }
        : new AggregateCommand(Id, Message) { Key = Key, RouteIndex = RouteIndex, Call = Call, Metadata = Metadata, Cause = Cause };
}
