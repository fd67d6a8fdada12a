using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>A command that every type of aggregate handles: it ends the aggregate with an <see cref="AggregateErased"/>.</summary>
internal sealed record EraseAggregate : IRegionMessage;

/// <summary>
/// A command that makes a shard trim its feed now, as far as its subscriptions allow. The reply is the number of the oldest retained event.
/// </summary>
/// <param name="UpTo">The last event that should go. Later events in the same chunk go with it.</param>
internal sealed record PurgeFeed(long UpTo) : IRegionMessage;

/// <summary>
/// A command that makes a shard remove the data of erased aggregates from some of the replies that it keeps for retries. The reply is the
/// position at which to continue, or null after the last step.
/// </summary>
/// <param name="Region">The shard's region.</param>
/// <param name="Erased">The aggregates, of any region; see <see cref="Keys.RequestKey.SubjectOf(string)"/>.</param>
/// <param name="From">The reply to the previous step; empty for the first.</param>
internal sealed record PurgeReplies(string Region, IReadOnlyList<ulong> Erased, string From) : IRegionMessage;

/// <summary>Queries a shard for the number of pending effects whose aggregates have ended. Their messages are in its snapshots.</summary>
internal sealed record CountOrphanedEffects : IRegionMessage
{
    /// <summary>If set, the shard counts the work that it has set aside for these aggregates of <see cref="Region"/> instead.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ulong>? Erased { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Region { get; init; }
}
