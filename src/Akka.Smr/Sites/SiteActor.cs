using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Recovery;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Sites.Core;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Sites;

/// <summary>
/// Hosts a node's <see cref="SiteNode"/>. It passes messages to the node and executes its effects, and decides nothing about the roles. It
/// also takes cuts at the primary, and drives them at the standby.
/// </summary>
internal sealed class SiteActor : TimerActor, IDisposable
{
    private readonly HandlerCulture _culture = HandlerCulture.Of(Context.System);
    private readonly NodePlatform _platform = NodePlatform.Of(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SiteContext _site = SiteContext.Of(Context.System);
    private readonly StoredRoles _roles = StoredRoles.Of(Context.System);
    private readonly GroupSettings _defaults;
    private readonly SiteMetrics _metrics;
    private readonly SiteNode _node;
    private readonly SiteStore _store;
    private readonly CutService _cuts;
    private readonly CutDriver _driver;

    public SiteActor(GroupSettings defaults, string name)
    {
        var address = ((ExtendedActorSystem)Context.System).Provider.DefaultAddress.ToString();
        var level = FeatureLevelHold.AnnouncedBy(Context.System);
        (_defaults, _metrics) = (defaults, new SiteMetrics(_site, name));
        _node = new SiteNode(new NodeSetup(Settings, name, address, level, defaults.SnapshotPluginId), _site.View, Now);
        _store = new SiteStore(Context, defaults, name, input => Step(input));
        _cuts = new CutService(Context, _site, _node.Peers);
        _driver = new CutDriver(Context, Timers, _site, _node.Peers);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private SiteSettings Settings => _site.Settings;

    private SiteLease Lease => _site.Lease!;

    private SiteSender From => new(Sender.Path.Address.ToString(), Sender);

    /// <summary>Returns the site actor of a node.</summary>
    public static IActorRef At(ActorSystem system, string address) => AddressCache.TryParse(address, out var node)
        ? ((ExtendedActorSystem)system).Provider.ResolveActorRef(AddressCache.SystemAt(node) / GroupPaths.Site)
        : ActorRefs.Nobody;

    public void Dispose() => _cuts.Dispose();

    protected override void PreStart()
    {
        _metrics.Start();
        OnReceive(Signal.HeartbeatDue);
    }

    protected override void PostStop() => _metrics.Stop();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SnapshotStoreCall.Answered answer:
                _store.OnAnswered(answer);
                break;
            case Signal.HeartbeatDue:
                Timers.StartSingleTimer(Signal.HeartbeatDue, Settings.HeartbeatInterval);
                Step(new SiteInput.Tick());
                break;
            case SiteHello hello:
                Step(new SiteInput.Hello(From, hello));
                break;
            case SiteRequest request:
                Step(new SiteInput.Request(From, request));
                break;
            case SiteReport { Id: InventoryKeeper.RequestId } report:
                Step(new SiteInput.Report(report));
                break;
            case ActorIdentity answer:
                if (answer is { Subject: null, MessageId: string address } && From.Address == address)
                    Step(new SiteInput.SiteMissing(address));
                break;
            case RewriteRecord:
                Step(new SiteInput.Rewrite());
                break;
            case CallStep step:
                Step(step.Input, step.Caller);
                break;
            case SiteInput input:
                Step(input);
                break;
            case SiteSurveyRequest survey:
                Context.ActorOnSameDispatcher(SiteSurvey.Props(survey, Settings));
                break;
            case SurveyRequest survey:
                var replicas = new ReplicaRefs(ReplicaRefs.In(Context.System, survey.Message.GroupName));
                Context.ActorOnSameDispatcher(SurveyCall.Props(survey, _defaults, [], replicas));
                break;
            default:
                if (!_driver.Receive(message))
                    Unhandled(message);
                break;
        }
    }

    private void Step(SiteInput input, RequestCompletion? caller = null)
    {
        var facts = new NodeFacts(Now, Context.System.Scheduler.Now)
        {
            Local = _site.Local,
            Outdated = _site.Outdated,
            Mark = Lease.Mark,
            RetiredVersion = Lease.RetiredVersion,
            ThirdSiteTerms = Lease.ThirdSite?.Terms,
            AreRolesBinding = _roles.AreBinding,
        };
        foreach (var effect in _node.Step(input, facts))
            Execute(effect, caller);
    }

    private void Execute(SiteEffect effect, RequestCompletion? caller)
    {
        switch (effect)
        {
            case SiteEffect.Load:
                _store.Load();
                break;
            case SiteEffect.Store(var state):
                _store.Save(state);
                break;
            case SiteEffect.Obey(var state):
                Lease.Obey(state.Lease);
                _site.Stored = state;
                break;
            case SiteEffect.Publish(var view):
                Publish(view);
                break;
            case SiteEffect.Heard(var address, var hello):
                OnHeard(address, hello);
                break;
            case SiteEffect.Send(var address, var message):
                At(Context.System, address).Tell(message, Self);
                break;
            case SiteEffect.Reply(var to, var hello):
                ((IActorRef)to.ReplyTo).Tell(hello, Self);
                break;
            case SiteEffect.Answer(var to, var request, var report):
                Answer((IActorRef)to.ReplyTo, request, report);
                break;
            case SiteEffect.Probe(var address):
                Context.ActorSelection($"{address}/system/{GroupPaths.Site}").Tell(new Identify(address), Self);
                break;
            case SiteEffect.ReleaseRegions:
                _ = _cuts.ReleaseRegions();
                break;
            case SiteEffect.Proceed:
                caller!.Answer(Results.Done(effect, default));
                break;
            case SiteEffect.Log(var level, var text):
                _log.Write(level, "{0}", text);
                break;
        }
    }

    private void Publish(SiteView view)
    {
        var before = _site.View;
        _site.Publish(view);
        if (!view.HasRoleOf(before))
            _driver.OnRecordChanged();
    }

    private void OnHeard(string address, SiteHello hello)
    {
        var reported = _site.VersionWarning;
        _site.RecordHello(address, hello);
        if (_site.VersionWarning is { } outdated && outdated != reported)
            _log.Error("Site {0}: {1}", Settings.Name, outdated);
    }

    private void Answer(IActorRef requester, SiteRequest request, SiteReport report)
    {
        report = report with
        {
            LeaseProblem = Lease.Problem,
            LacksLease = !Lease.IsHeld,
            Culture = request.WantsSettings ? _culture.Description : null,
            MissingPlatformData = request.WantsSettings ? _platform.Missing : null,
        };
        if (request.Step != SiteStep.Update)
        {
            _ = _cuts.Serve(request, report, requester);
            return;
        }

        report = report with
        {
            Replicas = [.. _site.Local.Replicas.Values.Select(static replica => replica with { CurrentAt = Now - replica.CurrentAt })],
            Problem = report.Problem ?? _driver.Problem ?? _site.VersionWarning,
            ProblemCode = ReasonCode.Other,
        };
        requester.Tell(report, Self);
    }

    private enum Signal
    {
        HeartbeatDue,
    }
}
