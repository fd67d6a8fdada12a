using System.Collections.Immutable;
using System.ComponentModel;
using Akka.Smr.Aggregates.Model;
using Newtonsoft.Json;

namespace Akka.Smr.Aggregates;

/// <summary>An event of an aggregate, as event readers receive it.</summary>
/// <param name="AggregateId">The id of the aggregate.</param>
/// <param name="Sequence">The event's number within the aggregate, from 1. Only a migration leaves gaps.</param>
/// <param name="Event">The event. An event of an older type is converted to the current type; see <see cref="IFormerEvent"/>.</param>
public sealed record AggregateEvent(string AggregateId, long Sequence, object Event)
{
    // Akka's JSON serializer cannot read an immutable dictionary that has a reference id. Without metadata, the JSON is that of 1.3.0.
    [JsonProperty(NullValueHandling = NullValueHandling.Ignore, TypeNameHandling = TypeNameHandling.None, IsReference = false)]
    private readonly IReadOnlyDictionary<string, string>? _metadata;

    /// <summary>The name of the aggregate's region. It is empty in streams of a region.</summary>
    [DefaultValue("")]
    [JsonProperty(DefaultValueHandling = DefaultValueHandling.Ignore)]
    public string Region { get; init; } = "";

    /// <summary>
    /// Identifies the event among those of all regions, for example as an idempotency key. It is the same on every node and in every
    /// attempt. It is empty in streams of a region. An event that was trimmed from its feed has another key in the region's history.
    /// </summary>
    [DefaultValue("")]
    [JsonProperty(DefaultValueHandling = DefaultValueHandling.Ignore)]
    public string Key { get; init; } = "";

    /// <summary>The wall clock of the leader that logged the command: for information only, since it may jump.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>The distinct tags that the aggregate declares for the event.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>
    /// True if the aggregate ended with this event. A new aggregate may reuse the id; its events are numbered from 1 again.
    /// </summary>
    public bool IsLast { get; init; }

    /// <summary>
    /// The metadata of the call or transaction that has persisted the event, such as the user and the trace; empty if it had none. The
    /// event of a timer or of an effect's result has the <c>correlation</c> and <c>causation</c> that those have inherited.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyDictionary<string, string> Metadata
    {
        get => _metadata ?? ImmutableDictionary<string, string>.Empty;
        init => _metadata = value is { Count: > 0 } ? value : null;
    }

    /// <summary>The id of the transaction that has persisted the event; null for the event of a single command.</summary>
    public string? TransactionId { get; init; }

    /// <summary>The <see cref="TransactionResult.Stamp"/> of that transaction; zero for the event of a single command.</summary>
    public long Stamp { get; init; }

    /// <summary>
    /// The number of events between this one and the aggregate's previous published event that no feed has, because a migration imported a
    /// snapshot in their place. A projection that needs them must read the aggregate's state. They were not counted while a region
    /// replicated commands.
    /// </summary>
    /// <remarks>
    /// A stream without a start position also counts a moved aggregate's trimmed events since the last one that it has delivered, for up to
    /// a million aggregates. So does a new history, until its copying restarts.
    /// </remarks>
    public long MissingBefore { get; init; }

    /// <summary>
    /// The aggregate's version after this event, for <see cref="Calls.AggregateCallOptions.IfVersion"/>. An event from before feature level
    /// 10 has the incarnation 0. Such a version matches until the aggregate's next event.
    /// </summary>
    [JsonIgnore]
    public AggregateVersion Version => new(Incarnation, Sequence);

    [JsonProperty(DefaultValueHandling = DefaultValueHandling.Ignore)]
    internal long Incarnation { get; init; }

    /// <summary>For an aggregate's first event, the id of the state with which it has begun; otherwise zero.</summary>
    internal ulong StartId { get; init; }

    /// <summary>The positions in other shards' feeds up to which earlier events of the aggregate may be stored.</summary>
    internal IReadOnlyList<ShardFeedOffset> Follows { get; init; } = [];
}
