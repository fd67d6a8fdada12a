using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates;

/// <summary>What has happened to an aggregate, as those hear it who follow events.</summary>
/// <param name="AggregateId">The id of the aggregate.</param>
/// <param name="Sequence">Counts the aggregate's own events, from 1, without gaps.</param>
/// <param name="Event">The event. One of an older version comes as what it is today, see <see cref="IFormerEvent"/>.</param>
public sealed record AggregateEvent(string AggregateId, long Sequence, object Event)
{
    /// <summary>The wall clock of the leader that logged the command: for information only, since it may jump.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>The tags that the aggregate has declared for it, each once.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Whether the aggregate has ended with it. Another one may begin under the same id, whose events count from 1 again.</summary>
    public bool IsLast { get; init; }

    /// <summary>Up to where earlier events of the aggregate may stand in the feeds of other shards.</summary>
    internal IReadOnlyList<FeedPlace> Follows { get; init; } = [];
}
