using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.RateLimiting;
using Akka.Actor;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Hosting.Dashboard.Monitoring;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>
/// Monitors the groups of the application's actor system for its whole lifetime, so that a dashboard that is opened later shows earlier
/// events.
/// </summary>
internal sealed class NodeMonitor
{
    private const int MaxListedGroups = 20;

    // An application may map both the dashboard and single groups. One monitor serves them all.
    private static readonly ConditionalWeakTable<IServiceProvider, NodeMonitor> Monitors = [];

    private readonly Lazy<(ActorSystem System, TrafficListener Traffic, EventLog Events)> _watched;
    private readonly ConcurrentDictionary<string, GroupMonitor> _groups = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<RouteLimit, ConcurrencyLimiter> _limiters = new();

    private NodeMonitor(IServiceProvider services)
    {
        var lifetime = services.GetService<IHostApplicationLifetime>();
        _watched = new(() => Watch(services.GetRequiredService<ActorSystem>(), lifetime?.ApplicationStopped ?? CancellationToken.None));

        // Resolving the actor system creates it, so wait until the application has started.
        lifetime?.ApplicationStarted.Register(() => _ = _watched.Value);
    }

    public ActorSystem System => _watched.Value.System;

    /// <summary>Access to regions; null if the application does not reference their package.</summary>
    public IRegionEndpoints? Regions { get; } = IRegionEndpoints.Load();

    /// <summary>The groups started so far.</summary>
    public IEnumerable<GroupMonitor> Groups => Smr.Get(System).Groups.Select(Of);

    /// <summary>Returns the monitor of an application.</summary>
    public static NodeMonitor In(IServiceProvider services) => Monitors.GetValue(services, static services => new NodeMonitor(services));

    /// <summary>Returns the limiter that all mapped routes of one kind share.</summary>
    public RateLimiter LimiterOf(RouteLimit limit) =>
        _limiters.GetOrAdd(limit, static limit => new(new ConcurrencyLimiterOptions { PermitLimit = limit.MaxRunning }));

    /// <summary>Returns a group by name. Throws <see cref="BadRequestException"/> if it was not started on this node.</summary>
    public GroupMonitor Group(string name)
    {
        // A node has a proxy only of the shards that it hosts or has sent requests to.
        Regions?.ConnectToShard(System, name);
        var groups = Smr.Get(System).Groups;
        return groups.FirstOrDefault(group => group.Name == name) is { } found
            ? Of(found)
            : throw new BadRequestException(DescribeMissing(name, [.. groups.Select(group => group.Name)]), StatusCodes.Status404NotFound);
    }

    private string DescribeMissing(string name, List<string> started)
    {
        if (started.Count == 0)
            return "No group was started on this node yet.";
        if (Regions?.List(Smr.Get(System)).Any(region => region.Name == name) == true)
        {
            return $"{name} is a region, not a group. It replaces and moves its members by itself. Use \"smr region\", or name one of "
                + $"its groups, such as {name}.1.";
        }

        return $"No group called {name} was started on this node: choose one of {string.Join(", ", started.Take(MaxListedGroups))}"
            + (started.Count > MaxListedGroups ? $" and {started.Count - MaxListedGroups} more." : ".");
    }

    private static (ActorSystem System, TrafficListener Traffic, EventLog Events) Watch(ActorSystem system, CancellationToken stopped)
    {
        var traffic = new TrafficListener(TimeProvider.System);
        var events = new EventLog(TimeProvider.System);
        var listener = events.Subscribe(system);
        StopNotices.Start(system);
        _ = system.WhenTerminated.ContinueWith(_ => traffic.Dispose(), TaskScheduler.Default);
        stopped.Register(() =>
        {
            traffic.Dispose();
            system.Stop(listener);
        });
        return (system, traffic, events);
    }

    /// <summary>Returns the monitor of a started group.</summary>
    public GroupMonitor Of(StartedGroup group) => _groups.GetOrAdd(group.Name, _ =>
        new GroupMonitor(
            group,
            Smr.Get(System).Client(group.Name),
            _watched.Value.Traffic.Of(group.Name, group.Node),
            _watched.Value.Events,
            TimeProvider.System)
        {
            FindCopies = () => Regions?.NodesOf(System, group.Name),
            FindPlacement = statuses => Regions?.PlacementOf(System, group.Name, statuses),
        });
}
