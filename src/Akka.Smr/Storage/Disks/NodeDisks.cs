using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Disks;

/// <summary>What all replicas of a node know about its disks. It has no actor and no timer. Thread-safe.</summary>
internal sealed class NodeDisks(ActorSystem system) : IExtension
{
    private const int FailingIncidents = 3;
    private static readonly TimeSpan IncidentMemory = TimeSpan.FromDays(7);

    // One bad sector or one outage affects many groups at about the same time.
    private static readonly TimeSpan IncidentLength = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<(string, string, string), Volumes> _volumes = new();
    private readonly ConcurrentDictionary<string, TimeSpan> _foldersDue = new(StringComparer.Ordinal);
    private ImmutableList<TimeSpan> _incidents = [];
    private long _scrubBookedUntil;

    /// <summary>See <see cref="SmrDiskCondition.Failing"/>.</summary>
    public bool IsFailing => Volatile.Read(ref _incidents) is { Count: FailingIncidents } last && Now - last[0] < IncidentMemory;

    private TimeSpan Now => system.Scheduler.MonotonicClock;

    public static NodeDisks Of(ActorSystem system) => PerSystem.Get(system, static system => new NodeDisks(system));

    /// <summary>Returns the <see cref="Volumes.Measure"/> of a group's storage.</summary>
    public Func<DiskSpace?> SpaceOf(GroupSettings settings) => system.Settings.Setup.Get<DiskSpaceSetup>() is { HasValue: true } setup
        ? setup.Value.Measure
        : _volumes.GetOrAdd(
            (settings.JournalPluginId, settings.SnapshotPluginId, settings.Tables.Folder),
            _ => new Volumes(system.Settings.Config, settings, system.Scheduler)).Measure;

    /// <summary>Records corrupt data or a failed write.</summary>
    public void RecordIncident() => ImmutableInterlocked.Update(
        ref _incidents,
        static (known, now) => known is [.., var last] && now - last < IncidentLength
            ? known
            : [.. known.TakeLast(FailingIncidents - 1), now],
        Now);

    /// <summary>Books time on the schedule that all scrubs of the node share, and returns the delay until that time has passed.</summary>
    public TimeSpan BookScrubTime(TimeSpan time)
    {
        while (true)
        {
            var (booked, now) = (Volatile.Read(ref _scrubBookedUntil), Now.Ticks);
            var until = Math.Max(booked, now) + time.Ticks;
            if (Interlocked.CompareExchange(ref _scrubBookedUntil, until, booked) == booked)
                return new TimeSpan(until - now);
        }
    }

    /// <summary>Returns true for the first caller in an interval, so that one of the groups in a folder checks its files.</summary>
    public bool TryClaimFolder(string path, TimeSpan interval) =>
        _foldersDue.GetOrAdd(path, TimeSpan.Zero) is var due && Now >= due && _foldersDue.TryUpdate(path, Now + interval, due);

    /// <summary>Lets the next scrub check a folder, because this one was interrupted.</summary>
    public void ReleaseFolder(string path) => _foldersDue[path] = TimeSpan.Zero;
}
