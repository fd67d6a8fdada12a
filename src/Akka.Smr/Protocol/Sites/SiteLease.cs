using Akka.Actor;
using Akka.Smr.Raft;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Sites;

/// <summary>
/// The end of a lease on both clocks. A suspended machine may stop its monotonic clock, and a wall clock may be set back.
/// </summary>
internal sealed record LeaseEnd(TimeSpan Monotonic, long UtcTicks)
{
    public static LeaseEnd After(Instant start, TimeSpan length) => new(start.Monotonic + length, start.UtcTicks + length.Ticks);

    /// <summary>Returns the time that is left on the clock that has less of it; zero after the end, or if there is no lease.</summary>
    public static TimeSpan Left(LeaseEnd? end, Instant now) =>
        end is null ? TimeSpan.Zero : new(Math.Max(0, Math.Min((end.Monotonic - now.Monotonic).Ticks, end.UtcTicks - now.UtcTicks)));

    public static LeaseEnd Later(LeaseEnd? first, LeaseEnd second, Instant now) =>
        first is not null && Left(first, now) > Left(second, now) ? first : second;
}

/// <summary>
/// A node's permission to answer for the primary site. Replicas and proxies check it when they release a reply, and the node's lease keeper
/// renews it. Thread-safe.
/// </summary>
internal sealed class SiteLease(SiteContext site, ActorSystem system)
{
    /// <summary>The reason that callers, the status and the log give.</summary>
    public const string Missing =
        "The site's lease has ended or was not granted yet: neither the third site (akka.smr.site.lease.members) nor a majority of the "
        + "standby's nodes has renewed it, so the standby may have been promoted. This site serves again when one of them grants it.";

    private readonly IScheduler _scheduler = DedicatedThreadScheduler.Of(system);
    private volatile LeaseEnd? _end;
    private volatile string? _problem;

    public Instant Now => new(_scheduler.MonotonicClock, _scheduler.Now.UtcTicks);

    /// <summary>True if no promotion of the other site that waits for the lease can have completed by now.</summary>
    public bool IsHeld => site.View is { Role: not SiteRole.Halted } view
        && (LeaseEnd.Left(_end, Now) > TimeSpan.Zero || view.Record.ServesWithoutLease(site.Settings.Name));

    public LeaseEnd? End
    {
        get => _end;
        set => _end = value;
    }

    /// <summary>The text for the site's status; null if the lease and the third site are in order.</summary>
    public string? Problem
    {
        get => _problem;
        set => _problem = value;
    }

    /// <summary>The proxy of the third site's group.</summary>
    public IActorRef Proxy { get; set; } = ActorRefs.Nobody;
}
