using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The turn of imported events. It starts no timer, because the source may have run it already, but notes those that would stay pending.
/// </summary>
internal sealed class ImportTurn(string id, AggregateRecord? record, ApplyContext apply)
    : AggregateTurn(id, new AggregateMetadata(0, 0, record?.Metadata.UnstartedTimers), apply)
{
    // Every decision of an import carries the names. Those beyond the limit count as one timer, which no handler cancels by name.
    private const int MaxNames = 64;
    private const string FurtherTimers = "(one of too many to track)";

    /// <summary>The reason for refusing the import; null if no timer would be pending.</summary>
    public string? Refusal => Metadata.Timers is { } timers
        ? $"The imported events of {Id} start the timer \"{timers.Min}\". An import starts no timers, because the old actor may have run "
            + "them. After Finish without FailOnSkippedTimers, send a command that starts those that are still due."
        : null;

    public override void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval) =>
        Metadata = Metadata.With(Metadata.Timers is { Count: >= MaxNames } names && !names.Contains(key) ? FurtherTimers : key);

    public override void CancelTimer(string key) => Metadata = Metadata.Without(key);
}
