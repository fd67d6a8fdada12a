using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Coordination.Leases;

/// <summary>
/// The registry of the leases that Akka has created on this node. It loads no other extension and never blocks, because the split brain
/// resolver creates its lease while the cluster is still starting.
/// </summary>
internal sealed class LeaseRegistry : IExtension
{
    private readonly ExtendedActorSystem _system;
    private readonly ConcurrentDictionary<string, SmrLease> _leases = new(StringComparer.Ordinal);
    private int _probeStarted;

    private LeaseRegistry(ExtendedActorSystem system)
    {
        _system = system;
        Store = new CoordinationLeaseStore(system);
        Clock = system.Scheduler is ISimulatedScheduler ? new SchedulerTimeProvider(system.Scheduler) : TimeProvider.System;
    }

    public ILeaseStore Store { get; }

    public TimeProvider Clock { get; }

    public static LeaseRegistry Get(ActorSystem system) => PerSystem.Get(system, static system => new LeaseRegistry(system));

    /// <summary>Registers a lease. The first registration starts the <see cref="LeaseStartupProbe"/>.</summary>
    public void Add(SmrLease lease, LeaseTimes times)
    {
        _leases[lease.Settings.LeaseName] = lease;
        if (Interlocked.Exchange(ref _probeStarted, 1) == 0)
            _ = new LeaseStartupProbe(Store, times, Logging.GetLogger(_system, typeof(SmrLease)), Clock).Run(Ended());
    }

    /// <summary>Finds the lease of the singleton or shard at or above a path, using Akka.NET's naming scheme for leases.</summary>
    public SmrLease? Guarding(ActorPath path)
    {
        for (var at = path; at.Depth > 0; at = at.Parent)
        {
            if (_leases.TryGetValue($"{_system.Name}-singleton-{at}", out var lease))
                return lease;
            if (at.Depth > 1 && _leases.TryGetValue(
                $"{_system.Name}-shard-{Uri.UnescapeDataString(at.Parent.Name)}-{Uri.UnescapeDataString(at.Name)}", out lease))
                return lease;
        }

        return null;
    }

    private CancellationToken Ended()
    {
        var ended = new CancellationTokenSource();
        _ = _system.WhenTerminated.ContinueWith(
            _ => ended.Cancel(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return ended.Token;
    }
}
