using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime;

namespace Akka.Smr.Model;

/// <summary>Delays a node's orderly shutdown while groups or regions move their members to other nodes. Thread-safe.</summary>
/// <remarks>
/// CoordinatedShutdown fixes its timeouts before this plugin is loaded, so the wait spans three consecutive phases. With Akka.NET's
/// defaults, that is 19 s. An application that needs more raises the timeout of the last one.
/// </remarks>
internal sealed class Departure : IExtension
{
    private const string LastPhase = CoordinatedShutdown.PhaseClusterShardingShutdownRegion;

    // Each wait must end before its phase does.
    private const double ShareOfPhase = 0.95;

    // The nodes of a cluster that stops as a whole begin within this time, and so remove none of each other.
    private static readonly TimeSpan AnnouncedPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxEarlyPhase = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UrgentPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(50);
    private static readonly string[] Phases =
        [CoordinatedShutdown.PhaseServiceStop, CoordinatedShutdown.PhaseBeforeClusterShutdown, LastPhase];

    private readonly ConcurrentDictionary<string, Func<bool>> _owners = new(StringComparer.Ordinal);
    private readonly ActorSystem _system;
    private long _waitingAtTicks = long.MaxValue;
    private long _urgentAtTicks = long.MaxValue;
    private int _hasTasks;

    private Departure(ActorSystem system) => _system = system;

    /// <summary>True if this node is leaving, and waits at most five more seconds. That is too short for a copy.</summary>
    public bool IsUrgent => Clock.Ticks >= Interlocked.Read(ref _urgentAtTicks);

    /// <summary>The progress of the shutdown, which other nodes act on.</summary>
    public DepartureStage Stage => !FollowReports.Of(_system).IsLeaving ? DepartureStage.Staying
        : IsUrgent ? DepartureStage.Urgent
        : Clock.Ticks >= Interlocked.Read(ref _waitingAtTicks) ? DepartureStage.Waiting
        : DepartureStage.Announced;

    private TimeSpan Clock => _system.Scheduler.MonotonicClock;

    public static Departure Of(ActorSystem system) => PerSystem.Get(system, static system => new Departure(system));

    /// <summary>Makes the shutdown wait for a group or region. A later call for the same owner replaces this one.</summary>
    /// <param name="owner">Names it in a warning, as in <c>region "orders"</c>.</param>
    /// <param name="needsNode">
    /// Called on any thread while <see cref="FollowReports.IsLeaving"/> is set. Returns true while this node is a member, and waiting can
    /// change that.
    /// </param>
    public void Register(string owner, Func<bool> needsNode)
    {
        _owners[owner] = needsNode;
        if (Interlocked.Exchange(ref _hasTasks, 1) == 1)
            return;
        foreach (var phase in Phases)
            CoordinatedShutdown.Get(_system).AddTask(phase, "smr-await-removal", () => Wait(phase));
    }

    private TimeSpan LimitOf(string phase)
    {
        var timeout = CoordinatedShutdown.Get(_system).Timeout(phase);
        return ShareOfPhase * (phase == LastPhase || timeout < MaxEarlyPhase ? timeout : MaxEarlyPhase);
    }

    private Task<Done> Wait(string phase)
    {
        if (!FollowReports.Of(_system).IsLeaving)
            return Task.FromResult(Done.Instance);
        Interlocked.CompareExchange(ref _waitingAtTicks, (Clock + AnnouncedPeriod).Ticks, long.MaxValue);
        var remaining = Phases.SkipWhile(earlier => earlier != phase).Sum(later => LimitOf(later).Ticks);
        Interlocked.Exchange(ref _urgentAtTicks, (Clock - UrgentPeriod).Ticks + remaining);
        var done = new TaskCompletionSource<Done>();
        Check(phase, Clock + LimitOf(phase), done);
        return done.Task;
    }

    private void Check(string phase, TimeSpan end, TaskCompletionSource<Done> done)
    {
        List<string> waiting = [.. _owners.Where(static one => one.Value()).Select(static one => one.Key).Order(StringComparer.Ordinal)];
        if (waiting.Count > 0 && Clock + CheckInterval < end)
        {
            _system.Scheduler.Advanced.ScheduleOnce(CheckInterval, () => Check(phase, end, done));
            return;
        }

        if (waiting.Count > 0 && phase == LastPhase)
        {
            _system.Log.Warning(
                "This node stops, although it is still a member of the {0}. The other nodes treat that as a crash. To wait longer, raise "
                + "akka.coordinated-shutdown.phases.{1}.timeout, and the time that the host allows for a shutdown.",
                string.Join(", the ", waiting), LastPhase);
        }

        done.SetResult(Done.Instance);
    }
}
