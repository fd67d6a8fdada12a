using Akka.Event;
using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>
/// Keeps the role of a node's site. It merges the records of other nodes into the node's state, stores that state, and then publishes it
/// and answers requests. It is the acceptor for the calls of all nodes.
/// </summary>
internal sealed class RoleKeeper
{
    private readonly NodeContext _node;
    private readonly SitePeers _peers;
    private readonly PreparationKeeper _preparation;
    private readonly StateWriter _writer;
    private readonly InventoryKeeper _inventory;
    private readonly AgreementKeeper _agreement;
    private readonly NodeListRules _lists;
    private readonly RestartGuard _guard;
    private readonly HelloSender _hellos;
    private RoleRepair? _repair;
    private SiteCut? _nextCut;
    private LeaseAgreement? _obeyed;
    private bool _isRoleKnown;
    private bool _isLoading;
    private bool _isNew;
    private TimeSpan _waitsSince;
    private TimeSpan? _disputedAt;
    private string? _fault;
    private string? _storeFault;

    public RoleKeeper(NodeContext node, SitePeers peers, PreparationKeeper preparation, TimeSpan now)
    {
        (_node, _peers, _preparation) = (node, peers, preparation);
        _writer = new StateWriter(node);
        _inventory = new InventoryKeeper(node, peers, now);
        _agreement = new AgreementKeeper(node, peers, _writer, now);
        _lists = new NodeListRules(node.Settings);
        _guard = new RestartGuard(node, peers, now);
        _hellos = new HelloSender(node, peers, _agreement, _guard);
    }

    private SiteSettings Settings => _node.Settings;

    private TimeSpan Now => _node.Facts.Now;

    private DateTimeOffset UtcNow => _node.Facts.UtcNow;

    private SiteState State => _node.State!;

    private bool IsStarting => !_isRoleKnown || _writer.HasFailed;

    private bool IsWaiting => !_isRoleKnown && _node.View.Wait is not null;

    public void Handle(SiteInput input)
    {
        switch (input)
        {
            case SiteInput.Tick:
                OnTick();
                break;
            case SiteInput.Loaded loaded:
                _writer.OnLoaded(loaded.State);
                OnLoaded(loaded.State);
                break;
            case SiteInput.LoadedCorrupt corrupt:
                OnCorrupt(corrupt.Cause);
                break;
            case SiteInput.Stored:
                OnWritten();
                break;
            case SiteInput.StoreFailed failed:
                _writer.OnFailed();
                OnFault(failed.Fault);
                break;
            case SiteInput.Rewrite:
                _writer.Rewrite();
                Flush();
                break;
            case SiteInput.Hello hello when _node.State is null:
                _repair?.OnHello(hello.From.Address, hello.Message);
                break;
            case not null when _node.State is null:
                break;
            case SiteInput.Hello(var from, var hello) when IsOfDeployment(from, hello.Site, hello.Record):
                OnHello(from, hello);
                break;
            case SiteInput.Request { Message.Id: InventoryKeeper.RequestId } when !_isRoleKnown:
                // Any other request may settle this node's role. This one is repeated.
                break;
            case SiteInput.Request request when IsOfDeployment(request.From, Settings.Name, request.Message.Record):
                OnRequest(request);
                break;
            case SiteInput.Report(var report):
                _inventory.OnReport(report);
                Update(State with { Record = PromotionOrder.Merge(State.Record, report.State.Record, UtcNow) });
                break;
            case SiteInput.SiteMissing missing:
                Update(_agreement.OnSiteMissing(State, missing.Address));
                break;
        }
    }

    private void OnTick()
    {
        if (_node.State is null)
        {
            if (!_isLoading)
                _node.Emit(new SiteEffect.Load());

            // A node can ask the other site only once it has read its own role.
            (_isLoading, _waitsSince) = (true, Now);
            return;
        }

        Flush();
        if (!_writer.HasFailed && _fault == _storeFault)
            _fault = null;
        if (_node.View.Role == SiteRole.Standby && !_peers.IsListed && _node.Facts.Local.Replicas.Count > 0)
        {
            Report(
                $"This node runs replicas, but akka.smr.site.nodes.{Settings.Name} lacks its address, {_peers.OwnAddress}. They apply "
                + "nothing, and take no part in a promotion. List this node on all nodes of both sites.");
        }

        // A new node that is contradicted cannot tell which settings are wrong, and both sites would bootstrap.
        if (!_isRoleKnown && Now - (_isNew ? _disputedAt ?? _waitsSince : _waitsSince) >= Settings.Timeout)
            OnOverdue();
        if (Now - _disputedAt >= Settings.Timeout)
            (_disputedAt, _fault) = (null, null);
        Update(State with { ThirdSite = _node.Facts.Mark });
        if (_isRoleKnown)
            _inventory.AskIfNeeded(State);
        _agreement.ProbeSilentNodes(State);
        _preparation.OnTick(State.Record);
        SendHellos();
    }

    private void OnCorrupt(string cause)
    {
        _repair ??= new RoleRepair(Settings, _peers.OwnAddress);
        if (_repair.State is { } state)
            OnLoaded(state);
        else
            OnFault($"The stored role of the site is corrupt. {_repair.Obstacle} The cause: {cause}");
    }

    private void OnLoaded(SiteState? stored)
    {
        if (stored is not null && (stored.Site != Settings.Name || !IsKnown(stored.Record.Primary)))
        {
            Report(
                $"This node has stored that it belongs to the site {stored.Site}, and that {stored.Record.Primary} is the primary, but "
                + $"akka.smr.site has the sites {Settings.Name} (this node's) and {Settings.OtherName}. Its groups do not start. Restore "
                + "the names of the sites. Wipe the node's storage instead only if you no longer need its data.");
            return;
        }

        (_isNew, _fault, _obeyed) = (stored is null, null, stored?.Lease?.Agreement);
        _node.State = stored ?? new SiteState(SiteRecord.Initial(Settings.InitialPrimary))
        {
            Site = Settings.Name,
            Inventory = new SiteInventory { IsUnconfirmed = true },
        };
        _node.Emit(new SiteEffect.Obey(State));

        // A node that may serve asks first, because the other site may have been promoted while it was down.
        if (stored is not null && !stored.Record.MayServe(Settings.Name))
            ConfirmRole();
        SendHellos();
    }

    private void OnHello(SiteSender from, SiteHello hello)
    {
        var address = from.Address;
        if (hello.Record.Term == 0 && State.Record.Term == 0 && hello.Record.Primary != State.Record.Primary)
        {
            _disputedAt = Now;
            Report(
                $"A node of {hello.Site} takes {hello.Record.Primary} for the initial primary, and this node {State.Record.Primary}. Give "
                + "all nodes the same akka.smr.site.initial-primary, and wipe the storage of those that had the wrong one. Copy it first "
                + "if they have acknowledged commands.");
            return;
        }

        if (_peers.Record(address, hello, Now))
            _node.Emit(new SiteEffect.Heard(address, hello));
        _guard.OnHello(address, hello);

        // The record of an outdated node counts too, because its site may have been promoted.
        var record = PromotionOrder.Merge(State.Record, hello.Record, UtcNow, hello.SentAt);
        var isSettled = !hello.IsStarting || _peers.HaveAllAnswered;
        if (isSettled && record.Term == 0 && (hello.Site != Settings.Name || _peers.HaveAllAnswered))
            record = record with { IsAgreed = true };
        var state = State with { Record = record, Waivers = SiteWaivers.Merge(Settings.Name, State.Waivers, hello.Waivers) };
        Update(_agreement.OnHello(_lists.OnHello(state, address, hello), address, hello));
        if (isSettled && _peers.Confirms(address, record) && !AgreementKeeper.IsBehind(State, hello))
            ConfirmRole();
        if (!hello.IsReply && (hello.IsStarting || !_peers.Listed.Contains(address)))
            _hellos.Reply(from, IsStarting);
    }

    private void OnRequest(SiteInput.Request input)
    {
        var (request, record) = (input.Message, PromotionOrder.Merge(State.Record, input.Message.Record, UtcNow));
        var reserved = record.Term == request.Record.Term ? request.ReservedTerm : 0;
        if (reserved > State.ReservedTerm)
            _preparation.OnReserved();
        if (reserved > State.ReservedTerm && IsWaiting)
            _guard.OnReserved(reserved);
        var state = State with { Record = record, ReservedTerm = Math.Max(State.ReservedTerm, reserved) };
        state = state with { Waivers = SiteWaivers.Merge(Settings.Name, state.Waivers, request.Waivers) };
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
                if (_isRoleKnown && _node.View.HasCopies)
                    _node.Publish(_node.View with { NextCut = _nextCut });
            }
        }

        // The sender repeats a request that gets no report. A node that waits answers the operator's calls.
        Update(state);
        if (!_isRoleKnown && (_guard.IsCalled(record) || _peers.Confirms(input.From.Address, record)))
            ConfirmRole();
        if (_isRoleKnown || (IsWaiting && request.Step == SiteStep.Update))
            Save(new StateWriter.Waiter(input));
    }

    private void Update(SiteState state)
    {
        var role = state.Record.RoleOf(Settings.Name);
        var keepsDecision = state.Record.Primary == Settings.Name && state.Decision?.Term >= state.Record.FirstTerm;
        var keepsCut = role is SiteRole.Standby or SiteRole.Promoting or SiteRole.TakingOver
            && state.Cut?.Term >= state.Record.MinCutTermOf(Settings.Name);
        if (state.Record.Term != State.Record.Term)
            state = state with { FormerPrimaryTerm = State.PrimaryTerm };
        state = _inventory.Refresh(state with { Decision = keepsDecision ? state.Decision : null, Cut = keepsCut ? state.Cut : null });
        _node.State = _agreement.Advance(state);
        if (!_isRoleKnown)
            return;
        _node.State = _guard.Refresh(State);

        // Halting is safe whether or not it is stored, and must not wait for a disk.
        if (role == SiteRole.Halted)
            Publish(State);
        Save();
    }

    private void OnOverdue()
    {
        if (_guard.TryStart(State))
        {
            ConfirmRole();
        }
        else if (!IsWaiting)
        {
            Log(LogLevel.ErrorLevel, _guard.Explanation);
            _node.Publish(_node.View with { Wait = _guard.Explanation });
        }
    }

    private void ConfirmRole()
    {
        if (_isRoleKnown)
            return;
        _isRoleKnown = true;
        Save(new StateWriter.Waiter(Request: null));
    }

    private void Save(StateWriter.Waiter? waiter = null)
    {
        _writer.Want(State, waiter);
        Flush();
    }

    private void Flush() => Serve(_writer.Flush());

    private void OnWritten()
    {
        var waiters = _writer.OnStored();

        // A scrub can cause a write before the other site has confirmed the role.
        if (_isRoleKnown)
            Publish(_writer.Stored!);
        Serve(waiters);
        Flush();
    }

    private void Serve(IReadOnlyList<StateWriter.Waiter> waiters)
    {
        foreach (var waiter in waiters)
        {
            if (waiter.Request is not var (from, request))
                Publish(_writer.Stored!);
            else if (_preparation.Admits(request, _writer.Stored!.Record))
                _node.Emit(new SiteEffect.Answer(from, request, ReportFor(request)));
        }
    }

    private SiteReport ReportFor(SiteRequest request) => new(request.Id, _node.Setup.Name, _peers.OwnAddress, _writer.Stored!)
    {
        // Only an operator's call needs the waivers, and the standby polls many times a second.
        State = request.WantsSettings ? _writer.Stored! : _writer.Stored! with { Waivers = null },
        LeaseDuration = Settings.Lease.IsEnabled ? Settings.Lease.Duration : TimeSpan.Zero,
        Settings = request.WantsSettings ? SettingsComparison.ValuesOf(Settings) : null,
        HasLostData = request.Step == SiteStep.Update && _inventory.Lost.Count > 0,
        IsWaiting = IsWaiting,
        Problem = IsWaiting ? _node.View.Wait : request.Step == SiteStep.Update ? _inventory.Problem ?? _fault : null,
    };

    private void Publish(SiteState state)
    {
        // A hello promises that the node obeys what it has stored, so the lease follows first.
        var (before, role) = (_node.View, state.Record.RoleOf(Settings.Name));
        _node.Emit(new SiteEffect.Obey(state with { Record = state.Record.Merge(before.Record) }));
        if (state.Lease?.Agreement != _obeyed)
            SendHellos();
        _obeyed = state.Lease?.Agreement;

        if (state.Record.Merge(before.Record) != state.Record && before.Role != SiteRole.Starting)
            return;
        var view = new SiteView(role, state.Record) { Cut = state.Cut, Inventory = state.Inventory, Waivers = state.Waivers };
        _nextCut = view.HasCopies ? _nextCut : null;
        var isPromoted = role == SiteRole.Primary && state.Decision is { KeepsWholeLogs: false };
        view = view with { NextCut = _nextCut, PromotedFrom = isPromoted ? state.Decision!.Cut : null };
        if (view == before)
            return;
        _node.Publish(view);
        if (view.HasRoleOf(before))
            return;
        _fault = null;
        if (state.Record.IsContested)
        {
            Report(SiteRecord.ContestedText);
        }
        else if (role != before.Role)
        {
            _node.Emit(new SiteEffect.Log(
                role == SiteRole.Halted ? LogLevel.ErrorLevel : LogLevel.InfoLevel,
                $"Site {Settings.Name} has the role {role}. The primary is {state.Record.Primary}."));
        }

        _inventory.AskIfNeeded(state);
        SendHellos();
    }

    private void OnFault(string fault)
    {
        _isLoading = false;
        _storeFault = $"{fault} This is retried. The store is {_node.Setup.Store}; see akka.smr.site.snapshot-plugin-id.";
        Report(_storeFault);
    }

    private void Report(string fault)
    {
        if (fault != _fault)
            Log(LogLevel.ErrorLevel, fault);
        _fault = fault;
    }

    private void Log(LogLevel level, string text) => _node.Emit(new SiteEffect.Log(level, $"Site {Settings.Name}: {text}"));

    private bool IsKnown(string site) => site == Settings.Name || site == Settings.OtherName;

    private bool IsOfDeployment(SiteSender from, string site, SiteRecord record)
    {
        if (IsKnown(site) && IsKnown(record.Primary))
            return true;
        if (_fault is null)
            Report($"The node at {from.Address} has other sites, so it is ignored. Give all nodes the same akka.smr.site.nodes.");
        return false;
    }

    private void SendHellos() => _hellos.SendToAll(IsStarting);
}
