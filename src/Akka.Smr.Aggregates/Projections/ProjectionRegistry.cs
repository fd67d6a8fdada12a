using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Events;
using Akka.Smr.Projections;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The projections that were started on a node. One that has failed stays listed until it is started again. Thread-safe.</summary>
#pragma warning disable CA1001 // The token source has no timer, and lives as long as the actor system.
internal sealed class ProjectionRegistry : IExtension
#pragma warning restore CA1001
{
    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _shutdown = new();
    private readonly ExtendedActorSystem _system;

    private ProjectionRegistry(ExtendedActorSystem system)
    {
        _system = system;
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceStop, "smr-projections-stop", StopAll);
        _ = StopAfterTermination();
    }

    public static ProjectionRegistry Of(ActorSystem system) => system.WithExtension<ProjectionRegistry, Provider>();

    /// <summary>Returns the statuses of a node's projections, sorted by name.</summary>
    public static IReadOnlyList<ProjectionStatus> StatusesOn(ActorSystem system) => system.TryGetExtension<ProjectionRegistry>(out var own)
        ? [.. own._entries.OrderBy(static one => one.Key, StringComparer.Ordinal).Select(static one => one.Value.Client.Status)]
        : [];

    public ProjectionClient? Find(string name) => _entries.GetValueOrDefault(name)?.Client;

    /// <summary>Throws at once for a mistake. The task completes normally when the actor system shuts down.</summary>
    public Task Start(ProjectionIdentity projection, IProjectionStore store, CancellationToken cancellation)
    {
        var context = new ProjectionContext(Smr.Get(_system), projection, store, ProjectionSettings.Read(_system.Settings.Config));
        var entry = new Entry(new ProjectionClient(context));
        RemoveIfEnded(projection);
        return _entries.TryAdd(projection.Name, entry)
            ? Run(context, entry, cancellation)
            : throw new InvalidOperationException($"{projection.Subject} already runs on this node. Give each projection its own name.");
    }

    /// <summary>Forgets a projection that has failed. Returns false if it still runs.</summary>
    public bool RemoveIfEnded(ProjectionIdentity projection)
    {
        if (!_entries.TryGetValue(projection.Name, out var entry))
            return true;
        if (!entry.Ended.Task.IsCompleted)
            return false;
        Remove(projection.Name, entry);
        PackageWarnings.Of(_system).Clear(projection.Subject);
        return true;
    }

    private async Task Run(ProjectionContext context, Entry entry, CancellationToken cancellation)
    {
        var (projection, clock) = (context.Projection, _system.Scheduler);
        entry.Metrics = new ProjectionMetrics(
            projection.Source, context.Sources.NodeName, projection.Name, clock, () => clock.Now.UtcTicks - context.Monitor.Lag.Ticks);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _shutdown.Token);
        try
        {
            var run = new ProjectionRunner(context).Run(ended.Token);
            await PackageWarnings.Of(_system).ReportFailureOf(run, projection.Subject, () => context.Sources.LocalGroups, ended.Token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Remove(projection.Name, entry);
            cancellation.ThrowIfCancellationRequested();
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
        await new TaskClock(_system).Cancel(_shutdown).ConfigureAwait(false);
        foreach (var (_, entry) in entries)
        {
            await entry.Ended.Task.ConfigureAwait(false);
            entry.Metrics?.Dispose();
        }

        return Done.Instance;
    }

    private async Task StopAfterTermination()
    {
        await _system.WhenTerminated.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopAll().ConfigureAwait(false);
    }

    private sealed class Entry(ProjectionClient client)
    {
        public ProjectionClient Client => client;

        public TaskCompletionSource Ended { get; } = new();

        public ProjectionMetrics? Metrics { get; set; }
    }

    private sealed class Provider : ExtensionIdProvider<ProjectionRegistry>
    {
        public override ProjectionRegistry CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
