using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The turn of imported events. It starts no timer, because the source may have run it already, but notes those that would stay pending.
/// </summary>
internal sealed class ImportTurn(string id, ApplyContext apply) : AggregateTurn(id, default, apply)
{
    /// <summary>The reason for refusing the import; null if no timer would be pending.</summary>
    public string? Refusal => Metadata.Timers is { } timers
        ? $"The imported events of {Id} start the timer \"{timers.Min}\". An import starts no timers, because the old actor may have run "
            + "them. Set ActorMigration.SkipTimers, and after Finish send a command that starts those that are still due."
        : null;

    public override void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval) => Metadata = Metadata.With(key);

    public override void CancelTimer(string key) => Metadata = Metadata.Without(key);
}
