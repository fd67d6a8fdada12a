using Akka.Actor;
using Akka.Event;
using Akka.Smr.Projections;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The parts that the runner of one projection shares with the callers that wait for it.</summary>
internal sealed class ProjectionContext(Smr smr, ProjectionIdentity projection, IProjectionStore store, ProjectionSettings settings)
{
    public Smr Smr => smr;

    public ActorSystem System => smr.System;

    public ProjectionIdentity Projection => projection;

    public IProjectionStore Store => store;

    public ProjectionSettings Settings => settings;

    public ProjectionSources Sources { get; } = new(smr, projection);

    public ProjectionMonitor Monitor { get; } = new(projection, settings, smr.System.Scheduler);

    public TaskClock Clock { get; } = new(smr.System);

    public ILoggingAdapter Log { get; } = Logging.GetLogger(smr.System, typeof(SqlProjection));

    /// <summary>Draws the tokens. Only the holder of the <see cref="Gate"/> uses it.</summary>
    public RandomSource Random { get; } = RandomSource.For(smr.System, $"projection {projection.Name}");

    /// <summary>The UTC ticks at which this node has started the projection.</summary>
    public long StartedAt { get; } = smr.System.Scheduler.Now.UtcTicks;

    /// <summary>This node's host and port.</summary>
    public string Address { get; } =
        ((ExtendedActorSystem)smr.System).Provider.DefaultAddress is { Host: not null } own ? $"{own.Host}:{own.Port}" : "local";

    public RunnerGate Gate { get; } = new(smr.System);

    public BatchDeadline Deadline { get; } = new(new TaskClock(smr.System), settings);

    public RunnerSigns Signs { get; } = RunnerSigns.Of(smr.System);

    public SourceLevel Level => LazyInitializer.EnsureInitialized(ref field, () => new SourceLevel(this));

    public RowPoller Poller => LazyInitializer.EnsureInitialized(ref field, () => new RowPoller(this));

    public ReaderKeys Keys => field ??= new ReaderKeys(Clock, Projection, Settings);

    public NewerEvents NewerEvents => field ??= new NewerEvents(this);
}
