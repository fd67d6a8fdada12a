using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Events;
using Akka.Smr.Projections;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Streams;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>A node's projections and subscribers. One that has stopped stays listed until it is started again. Thread-safe.</summary>
#pragma warning disable CA1001 // The token source has no timer, and lives as long as the actor system.
internal sealed class ProjectionRegistry : IExtension
#pragma warning restore CA1001
{
    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    // Each source ends the watch of a retirement. It has no timer, so it need not be disposed.
    private readonly ConcurrentDictionary<(string Name, string Region), CancellationTokenSource> _retired = new();
    private readonly CancellationTokenSource _shutdown = new();
    private readonly ExtendedActorSystem _system;

    private ProjectionRegistry(ExtendedActorSystem system)
    {
        _system = system;
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceStop, "smr-projections-stop", StopAll);

        // A simulated process runs nothing after its end.
        if (!new TaskClock(system).IsSimulated)
            _ = StopAfterTermination();
    }

    public static ProjectionRegistry Of(ActorSystem system) => PerSystem.Get(system, static system => new ProjectionRegistry(system));

    /// <summary>Returns the statuses of a node's projections, sorted by name.</summary>
    public static IReadOnlyList<ProjectionStatus> StatusesOn(ActorSystem system) => system.TryGetExtension<ProjectionRegistry>(out var own)
        ? [.. own._entries.OrderBy(static one => one.Key, StringComparer.Ordinal).Select(static one => one.Value.Client.Status)]
        : [];

    public ProjectionClient? Find(string name) => _entries.GetValueOrDefault(name)?.Client;

    /// <summary>Throws at once for a mistake. The task completes normally when the actor system shuts down.</summary>
    public Task Start(ProjectionIdentity projection, IProjectionStore store, CancellationToken cancellation)
    {
        var context = new ProjectionContext(Smr.Get(_system), projection, store, ProjectionSettings.Read(_system.Settings.Config));
        var entry = new Entry(new ProjectionClient(context), projection, Continuations.In(_system));
        RemoveIfEnded(projection.Name);
        if (!_entries.TryAdd(projection.Name, entry))
        {
            throw new InvalidOperationException(
                $"{projection.Subject} already runs on this node. Give each projection and subscriber its own name.");
        }

        (store as SqlProjectionStore)?.RunOn(new StoreHost(context.Settings, () => context.Clock.Now, () => context.Level.IsReached));
        _ = Run(context, entry, cancellation);
        return entry.Outcome.Task;
    }

    /// <summary>Starts a subscriber.</summary>
    public Task Start(ProjectionIdentity subscriber, SubscriberScope withSubscriber, CancellationToken cancellation)
    {
        // In a simulation, the first stream would block while the materializer starts.
        _system.Materializer();
        var settings = ProjectionSettings.Read(_system.Settings.Config);
        var smr = Smr.Get(_system);

        // A node that has retired the subscriber itself is not one of an earlier release.
        var isReused = false;
        foreach (var region in subscriber.SourceNames)
            isReused |= EndRetirement(subscriber.Name, region);
        var forgetsUpTo = _system.Scheduler.Now.UtcTicks - (isReused ? 0 : Retirement.KeptFor.Ticks);
        var locator = new SubscriberLocator(smr, subscriber, settings, forgetsUpTo);
        return Start(subscriber, new SubscriberStore(smr, subscriber, settings, locator, withSubscriber), cancellation);
    }

    /// <summary>Forgets a projection of a source if it has stopped. Returns true if one still runs.</summary>
    public bool StillReads(string name, string source) =>
        _entries.TryGetValue(name, out var entry) && entry.Projection.SourceNames.Contains(source) && !RemoveIfEnded(name);

    /// <summary>Retires a projection or subscriber from a region. It does not wait for the nodes that still run it.</summary>
    public async Task Retire(string name, string region, CancellationToken cancellation)
    {
        var retirement = new Retirement(Smr.Get(_system), region, name, ProjectionSettings.Read(_system.Settings.Config));
        await retirement.Apply(cancellation).ConfigureAwait(false);
        EndRetirement(name, region);
        _ = Watch(retirement, _retired.GetOrAdd((name, region), static _ => new CancellationTokenSource()).Token);
    }

    private bool EndRetirement(string name, string region)
    {
        _retired.TryRemove((name, region), out var watch);
        watch?.Cancel();
        return watch is not null;
    }

    private async Task Watch(Retirement retirement, CancellationToken cancellation)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _shutdown.Token);
        await retirement.Watch(ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Forgets a projection that has stopped. Returns false if it still runs.</summary>
    private bool RemoveIfEnded(string name)
    {
        if (!_entries.TryGetValue(name, out var entry))
            return true;
        if (entry.Client.Status.State != ProjectionState.Stopped)
            return false;
        Remove(name, entry);
        entry.Forgotten.Cancel();
        NodeWarnings.Of(_system).Clear(entry.Projection.Subject);
        return true;
    }

    /// <summary>The caller's task fails at the first stop. The runner starts again if the projection is rebuilt after that.</summary>
    private async Task Run(ProjectionContext context, Entry entry, CancellationToken cancellation)
    {
        var (projection, clock) = (context.Projection, _system.Scheduler);
        entry.Metrics = new ProjectionMetrics(
            projection.Source, context.Sources.NodeName, projection.Name, clock, () => clock.Now.UtcTicks - context.Monitor.Lag.Ticks);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _shutdown.Token, entry.Forgotten.Token);
        try
        {
            while (true)
            {
                var runner = new ProjectionRunner(context);
                try
                {
                    await NodeWarnings.Of(_system)
                        .ReportFailureOf(runner.Run(ended.Token), projection.Subject, () => context.Sources.LocalGroups, ended.Token)
                        .ConfigureAwait(false);
                }
                catch (Exception stop) when (stop is not OperationCanceledException)
                {
                    entry.Outcome.TrySetException(stop);
                }

                await new RebuildWatch(context, runner.LastRow).Run(ended.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            Remove(projection.Name, entry);
            _ = cancellation.IsCancellationRequested ? entry.Outcome.TrySetCanceled(cancellation) : entry.Outcome.TrySetResult();
        }
        finally
        {
            entry.Ended.SetResult();
        }
    }

    private void Remove(string name, Entry entry)
    {
        _entries.TryRemove(KeyValuePair.Create(name, entry));
        entry.Metrics?.Dispose();
    }

    /// <summary>Each runner gives up its token, so that another node continues without waiting for <c>takeover-after</c>.</summary>
    private async Task<Done> StopAll()
    {
        var entries = _entries.ToArray();
        await CancelAll().ConfigureAwait(false);
        foreach (var (_, entry) in entries)
        {
            await entry.Ended.Task.ConfigureAwait(false);
            entry.Metrics?.Dispose();
        }

        return Done.Instance;
    }

    /// <summary>A simulation runs the shutdown on a task scheduler, from which the runners would continue on the thread pool.</summary>
    private Task CancelAll()
    {
        if (!new TaskClock(_system).IsSimulated)
            return _shutdown.CancelAsync();
        var cancel = new Task(_shutdown.Cancel);
        cancel.RunSynchronously(TaskScheduler.Default);
        return cancel;
    }

    private async Task StopAfterTermination()
    {
        await _system.WhenTerminated.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopAll().ConfigureAwait(false);
    }

    private sealed class Entry(ProjectionClient client, ProjectionIdentity projection, TaskCreationOptions options)
    {
        public ProjectionClient Client => client;

        public ProjectionIdentity Projection => projection;

        /// <summary>The task of the caller that has started the projection.</summary>
        public TaskCompletionSource Outcome { get; } = new(options);

        /// <summary>Ends the wait for a rebuild. It has no timer, so it need not be disposed.</summary>
        public CancellationTokenSource Forgotten { get; } = new();

        public TaskCompletionSource Ended { get; } = new();

        public ProjectionMetrics? Metrics { get; set; }
    }
}
