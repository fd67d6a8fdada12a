using Akka.Actor;
using Akka.Smr.Raft;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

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
#pragma warning disable RS0030 // Two actors change the terms and the end, which must match. Readers take no lock.
    private readonly Lock _lock = new();
#pragma warning restore RS0030
    private volatile SiteTerms _terms = SiteTerms.Of(site.Settings);
    private volatile StoredAgreement? _stored;
    private volatile ThirdSiteProxy? _thirdSite;
    private volatile ThirdSiteMark? _mark;
    private volatile LeaseEnd? _end;
    private volatile string? _problem;
    private long _retiredVersion;

    public Instant Now => new(_scheduler.MonotonicClock, _scheduler.Now.UtcTicks);

    /// <summary>True if no promotion of the other site that waits for the lease can have completed by now.</summary>
    public bool IsHeld => !_terms.HasLease || (site.View is { Role: not SiteRole.Halted } view
        && (LeaseEnd.Left(_end, Now) > TimeSpan.Zero || view.Record.ServesWithoutLease(site.Settings.Name)));

    public LeaseEnd? End => _end;

    /// <summary>The terms that this node obeys: the agreed ones, or those in its settings if it knows of no agreement.</summary>
    public SiteTerms Terms => _terms;

    /// <inheritdoc cref="SiteState.Lease" />
    public StoredAgreement? Stored => _stored;

    /// <summary>The version of the terms that their third site has retired while this site was the holder; zero if none.</summary>
    public long RetiredVersion
    {
        get => Volatile.Read(ref _retiredVersion);
        set => Volatile.Write(ref _retiredVersion, value);
    }

    /// <summary>The latest <see cref="SiteState.ThirdSite"/>. The site actor stores it with its next heartbeat.</summary>
    public ThirdSiteMark? Mark
    {
        get => _mark ?? site.Stored?.ThirdSite;
        set => _mark = value;
    }

    /// <summary>The text for the site's status; null if the lease and the third site are in order.</summary>
    public string? Problem
    {
        get => _problem;
        set => _problem = value;
    }

    /// <summary>The proxy of the third site's group; null if the node uses none.</summary>
    public ThirdSiteProxy? ThirdSite
    {
        get => _thirdSite;
        set => _thirdSite = value;
    }

    /// <summary>
    /// Follows the stored agreement, and publishes new terms on the event stream. A node that is serving continues for at most the new
    /// length of a lease. That is safe, because no promotion relies on the new terms before this node has announced that it obeys them.
    /// </summary>
    public void Obey(StoredAgreement? stored)
    {
        _stored = stored;
        if (stored?.Agreement.Current is not { } terms || terms.Version <= _terms.Version)
            return;
        lock (_lock)
        {
            var now = Now;
            var left = _terms.HasLease || site.View.Role != SiteRole.Primary ? LeaseEnd.Left(_end, now) : terms.Length;
            _end = LeaseEnd.After(now, left < terms.Length ? left : terms.Length);
            _terms = terms;
        }

        system.EventStream.Publish(new LeaseTermsChanged());
    }

    /// <summary>Extends the lease, unless the terms under which it was granted have been replaced.</summary>
    public void Extend(SiteTerms terms, LeaseEnd end)
    {
        lock (_lock)
        {
            if (terms.Version == _terms.Version)
                _end = LeaseEnd.Later(_end, end, Now);
        }
    }
}

/// <summary>The proxy of the group that some terms name.</summary>
internal sealed record ThirdSiteProxy(SiteTerms Terms, IActorRef Proxy);

/// <summary>Published when <see cref="SiteLease.Terms"/> has changed.</summary>
internal sealed record LeaseTermsChanged : ILocalMessage;
