using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites.Leases;

/// <summary>
/// Renews a node's <see cref="SiteLease"/>, and grants leases to other nodes. A lease comes from the third site or from a majority of the
/// other site's nodes, and counts from the time at which it was requested. A promotion ends both before it waits; see
/// <see cref="LeaseFence"/>. A node that reaches neither gets the rest of the lease of another node of its site.
/// </summary>
internal sealed partial class LeaseKeeper : UntypedActor
{
    private const int RenewalsPerDuration = 5;

    // The target number of all nodes of this site. Those of the other site have their position in its list.
    private const int OwnSite = -1;

    private readonly ActorTimers _timers = new(Context);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SiteContext _site = SiteContext.Of(Context.System);
    private readonly SiteLease _lease = SiteContext.Of(Context.System).Lease!;
    private readonly List<Round> _rounds = [];

    // The lease without what nodes of this site have passed on. Only it is passed on, so that no cycle can extend a lease.
    private LeaseEnd? _granted;
    private SiteRecord? _record;
    private TimeSpan _renewAt;
    private TimeSpan _warnAt;
    private bool _isMissing;

    private SiteLeaseSettings Settings => _site.Settings.Lease;

    private TimeSpan Interval => Settings.Duration / RenewalsPerDuration;

    private TimeSpan Length => Settings.Duration - Settings.MaxDrift;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(SiteView));
        OnView();
        OnTick();
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _timers.CancelAll();
    }

    protected override bool AroundReceive(Receive receive, object message) =>
        !_timers.Admit(ref message) || base.AroundReceive(receive, message);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Tick:
                OnTick();
                break;
            case SiteView:
                OnView();
                break;
            case LeaseRequest request:
                OnRequest(request);
                break;
            case LeaseGrant grant:
                OnGrant(grant);
                break;
            case Answered answered:
                OnThirdSite(answered);
                break;
            case SiteReport:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // During a switch-over both sites answer linearizable reads.
    private static bool Serves(SiteRole role) => role is SiteRole.Primary or SiteRole.TakingOver or SiteRole.HandingOver;

    private void OnView()
    {
        var view = _site.View;
        if (view.Role == SiteRole.Starting || view.Record == _record)
            return;
        if (_record is null || !Serves(_record.RoleOf(_site.Settings.Name)))
            _warnAt = _lease.Now.Monotonic + _site.Settings.Timeout;
        _record = view.Record;
        Renew();
    }

    private void OnTick()
    {
        var heartbeat = _site.Settings.HeartbeatInterval;
        _timers.StartSingleTimer(Tick.Instance, Tick.Instance, heartbeat < Interval ? heartbeat : Interval);
        var now = _lease.Now;
        if (_record is not null && (now.Monotonic >= _renewAt || (Serves(_site.View.Role) && LeaseEnd.Left(_lease.End, now) < Length / 2)))
            Renew();
        Report();
    }

    private void Renew()
    {
        var (now, view) = (_lease.Now, _site.View);
        _renewAt = now.Monotonic + Interval;

        // The standby reads too, so that its status shows whether a promotion could use the lease.
        Ask(new GetLeaseState());
        _rounds.RemoveAll(round => round.SentAt.Monotonic + Length <= now.Monotonic);
        if (!Serves(view.Role))
            return;

        // The clock numbers the rounds, so that a restarted actor does not take an old grant for a new one.
        var number = Math.Max(now.Monotonic.Ticks, _rounds.Count > 0 ? _rounds[^1].Number + 1 : 0);
        _rounds.Add(new Round(number, now) { Length = Length });
        var request = new LeaseRequest(number, OwnSite, _site.Settings.Name, view.Record.Term);
        for (var i = 0; i < _site.Settings.OtherNodes.Count; i++)
            KeeperAt(_site.Settings.OtherNodes[i]).Tell(request with { Target = i }, Self);
        if (LeaseEnd.Left(_granted, now) >= Length / 2)
            return;
        foreach (var node in _site.Settings.Nodes)
            KeeperAt(node).Tell(request, Self);
    }

    private static ActorSelection KeeperAt(MemberAddress node) =>
        Context.ActorSelection(new RootActorPath(Address.Parse(node.Address)) / "system" / GroupPaths.SiteLease);

    /// <summary>The view is durable, so a node that has stored a promotion grants the old primary nothing, even after a restart.</summary>
    private void OnRequest(LeaseRequest request)
    {
        var view = _site.View;
        if (view.Role == SiteRole.Starting || view.Record.Term > request.Term || !Serves(view.Record.RoleOf(request.Site)))
            return;
        var length = request.Site == _site.Settings.Name ? LeaseEnd.Left(_granted, _lease.Now)
            : request.Site == _site.Settings.OtherName ? Length
            : TimeSpan.Zero;
        if (length > TimeSpan.Zero)
            Sender.Tell(new LeaseGrant(request.Round, request.Target, length), Self);
    }

    private void OnGrant(LeaseGrant grant)
    {
        if (_rounds.Find(round => round.Number == grant.Round) is not { } round)
            return;
        if (grant.Target == OwnSite)
        {
            Extend(round.SentAt, grant.Length, isGranted: false);
            return;
        }

        round.Length = grant.Length < round.Length ? grant.Length : round.Length;
        if (round.Granters.Add(grant.Target) && round.Granters.Count > _site.Settings.OtherNodes.Count / 2)
            Extend(round.SentAt, round.Length, isGranted: true);
    }

    private void Extend(Instant sentAt, TimeSpan length, bool isGranted)
    {
        if (!Serves(_site.View.Role))
            return;
        var (end, now) = (LeaseEnd.After(sentAt, length < Length ? length : Length), _lease.Now);
        if (isGranted)
            _granted = LeaseEnd.Later(_granted, end, now);
        _lease.End = LeaseEnd.Later(_lease.End, end, now);
        Report();
    }

    private void Report()
    {
        var serves = Serves(_site.View.Role);
        var isMissing = serves && !_lease.IsHeld;
        _lease.Problem = isMissing ? $"{SiteLease.Missing} {_thirdSiteProblem}".TrimEnd() : _thirdSiteProblem;
        if (isMissing == _isMissing || (isMissing && _lease.Now.Monotonic < _warnAt))
            return;
        _isMissing = isMissing;
        if (isMissing)
            _log.Warning("This node acknowledges no commands, answers no linearizable reads and starts no effects. {0}", SiteLease.Missing);
        else if (serves)
            _log.Info("This node holds the site's lease, and serves again.");
    }

    /// <summary>The requests that were sent at one time, and the grants for them.</summary>
    private sealed record Round(long Number, Instant SentAt)
    {
        public HashSet<int> Granters { get; } = [];

        public TimeSpan Length { get; set; }
    }

    private sealed record Tick : ILocalMessage
    {
        public static Tick Instance { get; } = new();
    }
}
