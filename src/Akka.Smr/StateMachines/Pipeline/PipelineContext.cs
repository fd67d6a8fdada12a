using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>The state machine, the actors and the clocks that all parts of a <see cref="DecisionPipeline"/> use.</summary>
internal sealed class PipelineContext(
    StateMachineVersions versions, EntryRunner entries, GroupSettings settings, IActorContext actor, ILoggingAdapter log,
    TimeSpan clusterTimeOffset)
{
    private long _lastNumber;

    public StateMachineVersions Versions => versions;

    public EntryRunner Entries => entries;

    public GroupSettings Settings => settings;

    public ILoggingAdapter Log => log;

    public IActorRef Self { get; } = actor.Self;

    public IActorRef Replica { get; } = actor.Parent;

    public IScheduler Scheduler { get; } = DedicatedThreadScheduler.Of(actor.System);

    /// <summary>The latest <see cref="DecideCommands.MemoryRefusal"/>.</summary>
    public string? MemoryRefusal { get; set; }

    /// <summary>The latest <see cref="DecideCommands.GrowthRefusal"/>.</summary>
    public string? GrowthRefusal { get; set; }

    public DecisionRunner Runner => versions.Current.Decisions!;

    public TimeSpan Clock => Scheduler.MonotonicClock;

    /// <inheritdoc cref="StartDeciding.ClusterTimeOffset" />
    public TimeSpan ClusterTimeOffset { get; set; } = clusterTimeOffset;

    public long ClusterTimeTicks => Math.Max((Clock + ClusterTimeOffset).Ticks, entries.Position.ClusterTimeTicks);

    /// <summary>Returns the <see cref="PendingCommand.Number"/> of the next command.</summary>
    public long NextNumber() => ++_lastNumber;
}
