using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>An operator's query for an aggregate, which the shard answers for every type of aggregate.</summary>
internal sealed record InspectAggregate : IRegionMessage
{
    /// <summary>Asks for nothing but <see cref="AggregateReport.Location"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnlyLocation { get; init; }

    /// <summary>Together with <see cref="OnlyLocation"/>, asks for <see cref="AggregateReport.Start"/> too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public FirstEvent? First { get; init; }
}

/// <summary>The reply to <see cref="InspectAggregate"/>.</summary>
/// <param name="Exists">False if the shard has no record of the aggregate. The state is then the initial one.</param>
/// <param name="Sequence">The sequence number of the aggregate's last event.</param>
/// <param name="StateType">The full name of the state's type.</param>
/// <param name="State">The state as JSON, for display.</param>
/// <param name="Timers">The pending timers, ordered by name.</param>
/// <param name="PendingEffects">The number of effects without a reply.</param>
/// <param name="IsImporting">True while the aggregate's import is incomplete.</param>
internal sealed record AggregateReport(
    bool Exists, long Sequence, string StateType, string State, IReadOnlyList<TimerReport> Timers, int PendingEffects, bool IsImporting)
    : IRegionMessage
{
    /// <summary>The number of the aggregate's last events that an imported snapshot has replaced.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Unpublished { get; init; }

    /// <summary>Null unless <see cref="InspectAggregate.OnlyLocation"/> has asked for it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public EventLocation? Location { get; init; }

    /// <summary>Null unless <see cref="InspectAggregate.First"/> has asked for it. Version 2.0.0 ignores that question.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public StartReport? Start { get; init; }
}

/// <summary>The parts of the feeds that may have events of an aggregate.</summary>
/// <param name="Ends">The end of its shard's feed, and the ends that the feeds of earlier shards had when its slice left them.</param>
/// <param name="Lock">The ticket of a lock whose changes are not published yet; zero for none.</param>
internal sealed record EventLocation(IReadOnlyList<ShardFeedOffset> Ends, long Lock)
{
    /// <summary>The aggregate's version.</summary>
    public AggregateVersion Version { get; init; }

    /// <summary>
    /// The aggregate's last event. If the id has no aggregate with events, it is the last event that has ended one in the id's bucket. It
    /// has the default value if there is no such event, or if that event has no links.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ShardFeedOffset Newest { get; init; }

    /// <summary>The number of the aggregate's last events that an imported snapshot has replaced.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Unpublished { get; init; }
}

/// <summary>A pending timer of an aggregate.</summary>
/// <param name="Key">The name of the timer within the aggregate.</param>
/// <param name="DueIn">The time from the shard's last log entry until the timer fires.</param>
/// <param name="Interval">The time between firings; zero for a single timer.</param>
internal sealed record TimerReport(string Key, TimeSpan DueIn, TimeSpan Interval);
