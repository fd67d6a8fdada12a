using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.Sites.Leases;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Sites;

/// <summary>
/// Knows the role of its node's site. It stores that role, exchanges it with the nodes of both sites, and publishes it to the node's
/// replicas and proxies. At the primary it takes cuts, and at the standby it stores them.
/// </summary>
internal sealed class SiteActor : TimerActor, IDisposable
{
    private readonly HandlerCulture _culture = HandlerCulture.Of(Context.System);
    private readonly NodePlatform _platform = NodePlatform.Of(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SiteContext _site = SiteContext.Of(Context.System);
    private readonly int _announcedLevel = FeatureLevelHold.AnnouncedBy(Context.System);
    private readonly GroupSettings _defaults;
    private readonly string _node;
    private readonly SiteMetrics _metrics;
    private readonly SitePeers _peers;
    private readonly SiteStore _store;
    private readonly CutService _cuts;
    private readonly CutDriver _driver;
    private readonly InventoryKeeper _inventory;
    private readonly AgreementKeeper _agreement;
    private readonly NodeListRules _lists = new(SiteContext.Of(Context.System).Settings);

    // The state that is stored or is being stored; null until the store has been read.
    private SiteState? _state;
    private SiteCut? _nextCut;
    private bool _isRoleKnown;
    private bool _isLoading;
    private TimeSpan _waitsSince;
    private bool _isNew;
    private TimeSpan? _disputedAt;
    private string? _fault;
    private string? _storeFault;

    public SiteActor(GroupSettings defaults, string node)
    {
        (_defaults, _node, _metrics) = (defaults, node, new SiteMetrics(_site, node));
        _peers = new SitePeers((ExtendedActorSystem)Context.System, Settings);
        _store = new SiteStore(Context, defaults, node, OnStored, OnFault);
        _cuts = new CutService(Context, _site, _peers);
        _driver = new CutDriver(Context, Timers, _site, _peers);
        _inventory = new InventoryKeeper(Context, _site, _peers);
        _agreement = new AgreementKeeper(Context, _site, _peers, _store);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private static DateTimeOffset UtcNow => Context.System.Scheduler.Now;

    private SiteSettings Settings => _site.Settings;

    public void Dispose() => _cuts.Dispose();

    protected override void PreStart()
    {
        _metrics.Start();
        OnHeartbeat();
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
                OnHeartbeat();
                break;
            case SiteHello hello when _state is not null && IsOfDeployment(hello.Site, hello.Record):
                OnHello(hello);
                break;
            case SiteRequest { Id: InventoryKeeper.RequestId } when !_isRoleKnown:
                // Any other request may settle this node's role. This one is repeated.
                break;
            case SiteRequest request when _state is not null && IsOfDeployment(Settings.Name, request.Record):
                OnRequest(request);
                break;
            case SiteReport { Id: InventoryKeeper.RequestId } report when _state is not null:
                _inventory.OnReport(report);
                Update(_state with { Record = PromotionOrder.Merge(_state.Record, report.State.Record, UtcNow) });
                break;
            case ActorIdentity answer when _state is not null:
                Update(_agreement.OnProbed(_state, answer));
                break;
            case SiteSurveyRequest survey:
                Context.ActorOnSameDispatcher(SiteSurvey.Props(survey, Settings));
                break;
            case SurveyRequest survey:
                var replicas = new ReplicaRefs(ReplicaRefs.In(Context.System, survey.Message.GroupName));
                Context.ActorOnSameDispatcher(SurveyCall.Props(survey, _defaults, [], replicas));
                break;
            case RewriteRecord:
                _store.Rewrite();
                break;
            case SiteHello hello when _state is null:
                _store.OnEarlyHello(hello);
                break;
            case SiteHello or SiteRequest:
                break;
            default:
                if (!_driver.Receive(message))
                    Unhandled(message);
                break;
        }
    }

    private void OnHeartbeat()
    {
        Timers.StartSingleTimer(Signal.HeartbeatDue, Settings.HeartbeatInterval);
        if (_state is null)
        {
            if (!_isLoading)
                _store.Load(OnLoaded);

            // A node can ask the other site only once it has read its own role.
            (_isLoading, _waitsSince) = (true, Now);
            return;
        }

        _store.Retry();
        if (!_store.HasFailed && _fault == _storeFault)
            _fault = null;
        if (_site.View.Role == SiteRole.Standby && !_site.Replicas.IsEmpty && Settings.Nodes.All(node => node.Address != _peers.OwnAddress))
        {
            Report(
                $"This node runs replicas, but akka.smr.site.nodes.{Settings.Name} lacks its address, {_peers.OwnAddress}. They apply "
                + "nothing, and take no part in a promotion. List this node on all nodes of both sites.");
        }

        // A new node that is contradicted cannot tell which settings are wrong, and both sites would bootstrap.
        if (Now - (_isNew ? _disputedAt ?? _waitsSince : _waitsSince) >= Settings.Timeout)
            ConfirmRole(isOverdue: true);
        if (Now - _disputedAt >= Settings.Timeout)
            (_disputedAt, _fault) = (null, null);
        Update(_state with { ThirdSite = _site.Lease!.Mark });
        if (_isRoleKnown)
            _inventory.AskIfNeeded(_state);
        _agreement.ProbeSilentNodes(_state);
        SendHellos();
    }

    private void OnLoaded(SiteState? stored)
    {
        if (stored is not null && (stored.Site != Settings.Name || !IsKnown(stored.Record.Primary)))
        {
            Report(
                $"This node has stored that it belongs to the site {stored.Site}, and that {stored.Record.Primary} is the primary, but "
                + $"akka.smr.site has the sites {Settings.Name} (this node's) and {Settings.OtherName}. Its groups do not start. Restore "
                + "the names of the sites, or wipe the node's storage.");
            return;
        }

        (_isNew, _fault) = (stored is null, null);
        _site.Lease!.Obey(stored?.Lease);
        _site.Stored = _state = stored ?? new SiteState(SiteRecord.Initial(Settings.InitialPrimary))
        {
            Site = Settings.Name,
            Inventory = new SiteInventory { IsUnconfirmed = true },
        };

        // A node that may serve asks first, because the other site may have been promoted while it was down.
        if (stored is not null && !stored.Record.MayServe(Settings.Name))
            ConfirmRole();
        SendHellos();
    }

    private void OnHello(SiteHello hello)
    {
        var address = Sender.Path.Address.ToString();
        if (hello.Record.Term == 0 && _state!.Record.Term == 0 && hello.Record.Primary != _state.Record.Primary)
        {
            _disputedAt = Now;
            Report(
                $"A node of {hello.Site} takes {hello.Record.Primary} for the initial primary, and this node {_state.Record.Primary}. Give "
                + "all nodes the same akka.smr.site.initial-primary, and wipe the storage of those that had the wrong one.");
            return;
        }

        var reported = _site.VersionWarning;
        _peers.Record(address, hello);
        if (_site.VersionWarning is { } outdated && outdated != reported)
            _log.Error("Site {0}: {1}", Settings.Name, outdated);

        // The record of an outdated node counts too, because its site may have been promoted.
        var record = PromotionOrder.Merge(_state!.Record, hello.Record, UtcNow, hello.SentAt);
        var isSettled = !hello.IsStarting || _peers.HaveAllAnswered;
        if (isSettled && record.Term == 0 && (hello.Site != Settings.Name || _peers.HaveAllAnswered))
            record = record with { IsAgreed = true };
        Update(_agreement.OnHello(_lists.OnHello(_state with { Record = record }, address, hello), address, hello));
        if (isSettled && _peers.Confirms(address, record) && !AgreementKeeper.IsBehind(_state, hello))
            ConfirmRole();
        if (!hello.IsReply && (hello.IsStarting || !_peers.Listed.Contains(address)))
            Sender.Tell(_agreement.Complete(CreateHello() with { IsReply = true }, address), Self);
    }

    private void OnRequest(SiteRequest request)
    {
        var (requester, self, record) = (Sender, Self, PromotionOrder.Merge(_state!.Record, request.Record, UtcNow));
        var reserved = record.Term == request.Record.Term ? request.ReservedTerm : 0;
        var state = _state with { Record = record, ReservedTerm = Math.Max(_state.ReservedTerm, reserved) };
        if (record.Term == request.Record.Term && record.Primary == Settings.Name && !record.IsComplete)
            state = state with { Decision = request.Decision ?? state.Decision };

        // A promotion reads the cuts of all nodes, so they stop changing.
        if (record.RoleOf(Settings.Name) is SiteRole.Standby or SiteRole.TakingOver)
        {
            state = state with { Cut = SiteCut.Union(state.Cut, request.Cut) };
            if (request.IsFromDriver
                && (request.NextCut?.Number, request.NextCut?.Groups.Count) != (_nextCut?.Number, _nextCut?.Groups.Count))
            {
                _nextCut = request.NextCut;
                if (_isRoleKnown && _site.View.HasCopies)
                    _site.Publish(_site.View with { NextCut = _nextCut });
            }
        }

        // The sender knows its role, and repeats a request that gets no report.
        Update(state);
        if (!_isRoleKnown && !_peers.Confirms(requester.Path.Address.ToString(), record))
            return;
        ConfirmRole();
        _store.Save(_state, stored =>
        {
            var report = new SiteReport(request.Id, _node, _peers.OwnAddress, stored)
            {
                LeaseDuration = Settings.Lease.IsEnabled ? Settings.Lease.Duration : TimeSpan.Zero,
                LeaseProblem = _site.Lease!.Problem,
                LacksLease = !_site.Lease.IsHeld,
                Settings = request.WantsSettings ? SettingsComparison.ValuesOf(Settings) : null,
                Culture = request.WantsSettings ? _culture.Description : null,
                MissingPlatformData = request.WantsSettings ? _platform.Missing : null,
            };
            if (request.Step == SiteStep.Update)
                requester.Tell(WithProgress(report), self);
            else
                _ = _cuts.Serve(request, report, requester);
        });
    }

    private SiteReport WithProgress(SiteReport report) => report with
    {
        Replicas = [.. _site.Replicas.Values.OrderBy(static replica => replica.Name, StringComparer.Ordinal)
            .Select(static replica => replica with { CurrentAt = Now - replica.CurrentAt })],
        HasLostData = _inventory.Lost.Count > 0,
        Problem = _inventory.Problem ?? _fault ?? _driver.Problem ?? _site.VersionWarning,
        ProblemCode = ReasonCode.Other,
    };

    private void Update(SiteState state)
    {
        var role = state.Record.RoleOf(Settings.Name);
        var keepsDecision = state.Record.Primary == Settings.Name && state.Decision?.Term >= state.Record.FirstTerm;
        var keepsCut = role is SiteRole.Standby or SiteRole.Promoting or SiteRole.TakingOver;
        _state = _inventory.Refresh(state with { Decision = keepsDecision ? state.Decision : null, Cut = keepsCut ? state.Cut : null });
        _state = _agreement.Advance(_state);
        if (!_isRoleKnown)
            return;

        // Halting is safe whether or not it is stored, and must not wait for a disk.
        if (role == SiteRole.Halted)
            OnStored(_state);
        _store.Save(_state);
    }

    private void ConfirmRole(bool isOverdue = false)
    {
        if (_isRoleKnown)
            return;
        _isRoleKnown = true;
        if (isOverdue && _state!.Record.MayServe(Settings.Name) && _peers.UnheardAtOtherSite.Any())
        {
            _log.Warning(
                "Site {0}: this node starts as part of the primary without an answer from {1}. If {2} was promoted meanwhile, stop this "
                + "node, because the commands that it acknowledges will be lost, and its answers are outdated.",
                Settings.Name, SitePicture.List(_peers.UnheardAtOtherSite), Settings.OtherName);
        }

        _store.Save(_state!, OnStored);
    }

    private void OnStored(SiteState state)
    {
        _site.Stored = state with { Record = state.Record.Merge(_site.View.Record) };

        // A hello promises that the node obeys what it has stored, so the lease follows first.
        var hasNewTerms = state.Lease?.Agreement != _site.Lease!.Stored?.Agreement;
        _site.Lease.Obey(state.Lease);
        if (hasNewTerms)
            SendHellos();

        var (before, role) = (_site.View, state.Record.RoleOf(Settings.Name));
        if (state.Record.Merge(before.Record) != state.Record && before.Role != SiteRole.Starting)
            return;
        var view = new SiteView(role, state.Record) { Cut = state.Cut, Inventory = state.Inventory };
        _nextCut = view.HasCopies ? _nextCut : null;
        view = view with { NextCut = _nextCut };
        if (view == before)
            return;
        _site.Publish(view);
        if (view.Record == before.Record && role == before.Role)
            return;
        _fault = null;
        if (state.Record.IsContested)
        {
            Report(SiteRecord.ContestedText);
        }
        else if (role != before.Role)
        {
            _log.Write(
                role == SiteRole.Halted ? LogLevel.ErrorLevel : LogLevel.InfoLevel, "Site {0} has the role {1}. The primary is {2}.",
                Settings.Name, role, state.Record.Primary);
        }

        _driver.OnRecordChanged();
        _inventory.AskIfNeeded(state);
        SendHellos();
    }

    private void OnFault(string fault)
    {
        _isLoading = false;
        _storeFault = $"{fault} This is retried. The store is {_defaults.SnapshotPluginId}; see akka.smr.site.snapshot-plugin-id.";
        Report(_storeFault);
    }

    private void Report(string fault)
    {
        if (fault != _fault)
            _log.Error("Site {0}: {1}", Settings.Name, fault);
        _fault = fault;
    }

    private bool IsKnown(string site) => site == Settings.Name || site == Settings.OtherName;

    private bool IsOfDeployment(string site, SiteRecord record)
    {
        if (IsKnown(site) && IsKnown(record.Primary))
            return true;
        if (_fault is null)
            Report($"The node at {Sender.Path.Address} has other sites, so it is ignored. Give all nodes the same akka.smr.site.nodes.");
        return false;
    }

    private void SendHellos()
    {
        var hello = CreateHello();
        foreach (var address in _peers.Listed)
            SitePeers.At(Context.System, address).Tell(_agreement.Complete(hello, address), Self);
    }

    private SiteHello CreateHello()
    {
        var (groups, regions) = CutService.OwnersOf(_site.Replicas.Values.Select(static replica => (replica.Name, replica.Owner)));
        return new SiteHello(Settings.Name, _state!.Record, groups, regions)
        {
            EntryVersion = _announcedLevel,
            SupportedLevel = _announcedLevel < FeatureLevels.Newest ? FeatureLevels.Newest : null,
            SentAt = _state.Record.HasNoStandby ? UtcNow : null,
            IsStarting = !_isRoleKnown || _store.HasFailed,
            Held = _state.Record.RoleOf(Settings.Name) == SiteRole.Primary ? _state.Inventory?.Held : null,
        };
    }

    private enum Signal
    {
        HeartbeatDue,
    }
}
