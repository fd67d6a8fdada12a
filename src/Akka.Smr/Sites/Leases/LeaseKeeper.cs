using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Sites.Leases;

/// <summary>
/// Renews a node's <see cref="SiteLease"/>, and grants leases to other nodes. A lease comes from the third site or from a majority of the
/// other site's nodes, and counts from the time at which it was requested. A promotion ends both before it waits; see
/// <see cref="LeaseFence"/>. A node that reaches neither gets the rest of the lease of another node of its site. The third site and
/// the nodes are those of the agreed terms, whatever the settings say.
/// </summary>
internal sealed class LeaseKeeper : TimerActor
{
    private const int RenewalsPerDuration = 5;

    private const string Missing =
        $"{SiteLease.Missing} If both are lost, call SiteClient.Promote at this site with PromotionOptions.OtherSiteIsStopped.";

    // The target number of all nodes of this site. Those of the other site have their position in its list.
    private const int OwnSite = -1;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SiteContext _site = SiteContext.Of(Context.System);
    private readonly SiteLease _lease = SiteContext.Of(Context.System).Lease!;
    private readonly List<Round> _rounds = [];

    // The lease without what nodes of this site have passed on. Only it is passed on, so that no cycle can extend a lease.
    private LeaseEnd? _granted;
    private SiteTerms _terms = SiteContext.Of(Context.System).Lease!.Terms;
    private ThirdSiteLink? _thirdSite;
    private SiteRecord? _record;
    private long _lastRound;
    private TimeSpan _renewAt;
    private TimeSpan _warnAt;
    private bool _isMissing;

    private string[] OtherNodes => _terms.NodesOf(_site.Settings.OtherName);

    private TimeSpan Interval => _terms.Duration / RenewalsPerDuration;

    private TimeSpan Length => _terms.Length;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(SiteView));
        Context.System.EventStream.Subscribe(Self, typeof(LeaseTermsChanged));
        OnView();
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Signal.Tick:
                OnTick();
                break;
            case SiteView or LeaseTermsChanged:
                OnView();
                break;
            case LeaseRequest request:
                OnRequest(request);
                break;
            case LeaseGrant grant:
                OnGrant(grant);
                break;
            case ThirdSiteLink.Answered answered when answered.Link == _thirdSite:
                if (answered.Link.OnAnswered(answered) is { } length)
                    Extend(answered.SentAt, length, isGranted: true);
                Report();
                break;
            case SiteReport or ThirdSiteLink.Answered:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // During a switch-over both sites answer linearizable reads.
    private bool Serves(SiteView view) => view.Role != SiteRole.Starting && view.Record.MayServe(_site.Settings.Name);

    private void OnView()
    {
        var (view, terms) = (_site.View, _lease.Terms);
        if (view.Role == SiteRole.Starting || (view.Record == _record && terms == _terms))
            return;
        if (_record is null || terms != _terms)
            Adopt(terms);
        if (_record is null || !_record.MayServe(_site.Settings.Name))
            _warnAt = _lease.Now.Monotonic + _site.Settings.Timeout;
        (_record, _renewAt) = (view.Record, TimeSpan.MinValue);
        OnTick();
    }

    /// <summary>Forgets all requests and grants under the previous terms.</summary>
    private void Adopt(SiteTerms terms)
    {
        (_terms, _granted) = (terms, null);
        _rounds.Clear();
        var proxy = LeaseGroup.Connect((ExtendedActorSystem)Context.System, terms);
        _thirdSite = proxy is null ? null : new ThirdSiteLink(Context, _site, terms, proxy);
        if (terms.Version > 0)
            _log.Info("The sites have agreed on {0}.", terms.HasLease ? $"a lease at {terms.ThirdSiteAddresses}" : "having no lease");
    }

    private void OnTick()
    {
        Report();
        if (!_terms.HasLease)
            return;
        var heartbeat = _site.Settings.HeartbeatInterval;
        Timers.StartSingleTimer(Signal.Tick, heartbeat < Interval ? heartbeat : Interval);
        var now = _lease.Now;
        if (now.Monotonic >= _renewAt || (Serves(_site.View) && LeaseEnd.Left(_lease.End, now) < Length / 2))
            Renew();
    }

    private void Renew()
    {
        var (now, view) = (_lease.Now, _site.View);
        _renewAt = now.Monotonic + Interval;

        // The standby reads too, so that its status shows whether a promotion could use the lease.
        _thirdSite?.Read();
        _rounds.RemoveAll(round => round.SentAt.Monotonic + Length <= now.Monotonic);
        if (!Serves(view))
            return;

        // The clock numbers the rounds, so that a restarted actor does not take an old grant for a new one.
        var number = _lastRound = Math.Max(now.Monotonic.Ticks, _lastRound + 1);
        _rounds.Add(new Round(number, now) { Length = Length });
        var request = new LeaseRequest(number, OwnSite, _site.Settings.Name, view.Record.Term);
        for (var i = 0; i < OtherNodes.Length; i++)
            KeeperAt(OtherNodes[i]).Tell(request with { Target = i }, Self);
        if (LeaseEnd.Left(_granted, now) >= Length / 2)
            return;
        foreach (var node in _site.Settings.Nodes)
            KeeperAt(node.Address).Tell(request, Self);
    }

    private static ActorSelection KeeperAt(string address) =>
        Context.ActorSelection(new RootActorPath(Address.Parse(address)) / "system" / GroupPaths.SiteLease);

    /// <summary>The view is durable, so a node that has stored a promotion grants the old primary nothing, even after a restart.</summary>
    private void OnRequest(LeaseRequest request)
    {
        if (!LeaseFence.MayGrant(_site.View, request))
            return;
        var isOwnSite = request.Site == _site.Settings.Name;
        var length = isOwnSite ? LeaseEnd.Left(_granted, _lease.Now)
            : request.Site == _site.Settings.OtherName && _terms.HasLease ? Length
            : TimeSpan.Zero;
        if (length > TimeSpan.Zero)
            Sender.Tell(new LeaseGrant(request.Round, request.Target, length) { Version = isOwnSite ? _terms.Version : 0 }, Self);
    }

    private void OnGrant(LeaseGrant grant)
    {
        if (_rounds.Find(round => round.Number == grant.Round) is not { } round)
            return;
        if (grant.Target == OwnSite)
        {
            if (grant.Version == _terms.Version)
                Extend(round.SentAt, grant.Length, isGranted: false);
            return;
        }

        round.Length = grant.Length < round.Length ? grant.Length : round.Length;
        if (round.Granters.Add(grant.Target) && round.Granters.Count > OtherNodes.Length / 2)
            Extend(round.SentAt, round.Length, isGranted: true);
    }

    private void Extend(Instant sentAt, TimeSpan length, bool isGranted)
    {
        if (!Serves(_site.View))
            return;
        var (end, now) = (LeaseEnd.After(sentAt, length < Length ? length : Length), _lease.Now);
        if (isGranted)
            _granted = LeaseEnd.Later(_granted, end, now);
        _lease.Extend(_terms, end);
        Report();
    }

    private void Report()
    {
        var serves = Serves(_site.View);
        var isMissing = serves && !_lease.IsHeld;
        _lease.Problem = isMissing ? $"{Missing} {_thirdSite?.Problem}".TrimEnd() : _thirdSite?.Problem;
        if (isMissing == _isMissing || (isMissing && _lease.Now.Monotonic < _warnAt))
            return;
        _isMissing = isMissing;
        if (isMissing)
            _log.Warning("This node acknowledges no commands, answers no linearizable reads and starts no effects. {0}", Missing);
        else if (serves)
            _log.Info("This node holds the site's lease, and serves again.");
    }

    /// <summary>The requests that were sent at one time, and the grants for them.</summary>
    private sealed record Round(long Number, Instant SentAt)
    {
        public HashSet<int> Granters { get; } = [];

        public TimeSpan Length { get; set; }
    }

    private enum Signal
    {
        Tick,
    }
}
