using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Leadership;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Upgrades;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas.Incarnations;

/// <summary>
/// One incarnation of a replica, from recovery until a fault. It owns the Raft core and the <see cref="ReplicaComponents"/>. It passes
/// inputs to the core and executes the effects that the core returns. It makes no protocol decisions.
/// </summary>
internal sealed class ReplicaIncarnation : IReplicaIncarnation
{
    private readonly Action<ReplicaFault, string, bool> _end;
    private readonly WaiterTable _waiters = new();
    private readonly ReplicaComponents _components;
    private readonly ReplicaTimer _deadline;
    private readonly IdleHeartbeatPacing? _pacing;
    private Identity _lastLeader;
    private bool _isExecutingEffects;
    private bool _hasBecomeReady;
    private bool _awaitsLevel;
    private (HaltReason Reason, string Detail)? _halted;

    /// <param name="host">The state that outlives the incarnation.</param>
    /// <param name="startup">The result of recovery or bootstrap.</param>
    /// <param name="core">The Raft core, created from that result and not started yet.</param>
    /// <param name="number">The incarnation number, used in the names of its children.</param>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="duplicateGroups">The detector of other groups with the same name.</param>
    /// <param name="end">Called once, with the fault that ends the incarnation and whether the next one would fail in the same way.</param>
    public ReplicaIncarnation(
        ReplicaContext host, StartupResult startup, RaftReplica core, long number, Props stateMachine,
        DuplicateGroupDetector duplicateGroups, Action<ReplicaFault, string, bool> end)
    {
        (Host, Core, Self, _end) = (host, core, startup.Self, end);
        _deadline = new ReplicaTimer(this, OnDeadline);
        _pacing = IdleHeartbeatPacing.For(host);
        _components = new ReplicaComponents(this, startup, number, stateMachine, _waiters, duplicateGroups);
        Inbox = new ReplicaInbox(this, _components, duplicateGroups);
    }

    public ReplicaInbox Inbox { get; }

    public ReplicaContext Host { get; }

    public RaftReplica Core { get; }

    public Identity Self { get; }

    public bool IsWitness => Core.Kind == MemberKind.Witness;

    public RoleKind Role { get; private set; }

    public bool HasEnded { get; private set; }

    public LeaderKnown? Leader => HasEnded || Core.Leader == Identity.None ? null
        : Core.Leader == Self ? new LeaderKnown(Host.Settings.Name, Core.Term.Value, Host.Address, Host.Settings.NodeName)
        : (Host.Peers.ObservedAddressOf(Core.Leader)?.ToString() ?? Host.Peers.AddressOf(Core.Leader)) is { } address
            ? new LeaderKnown(Host.Settings.Name, Core.Term.Value, address, Host.Peers.NameOf(Core.Leader.Member))
        : null;

    public GroupId OwnGroup => Core.Configuration?.Find(Self) is not null ? Core.Group : default;

    public ForkHistory Forks { get; set; } = ForkHistory.None;

    public LogAncestry Ancestry => new(LogLineage.Unknown, Forks.Forks) { Events = _components.Feed.Coverage };

    public bool HasUnreadTables => _components.Tables.AreUnread;

    public bool IsCopy => _components.Follower.IsCopy || _components.External is not null;

    public bool IsWriting => _components.Writer.IsWriting;

    public IActorRef? CopySource => _components.Follower.Source;

    /// <summary>The lowest index as of which this replica can provide the state.</summary>
    public LogIndex Floor => LogIndex.Max(Core.CommitIndex, _components.Tables.StateAt ?? default);

    public void Start()
    {
        _components.Snapshots.DeleteOlder();
        _components.Versions.Start();
        _components.Quiescence.Start();
        Role = RoleKind.Follower;
        Step(Input.StartedWithOthers());
        foreach (var component in _components.All.TakeWhile(_ => !HasEnded))
            component.OnStarted();
    }

    public void Step(in Input input)
    {
        if (input.Kind == InputKind.Proposed)
            _components.ReceiptWriter.StartBefore(input.Proposals.Span);
        if (HasEnded)
            return;
        if (_pacing?.OnInput(input) is { } deadline)
            SetDeadline(deadline);
        StepCore(input);
        if (_hasBecomeReady)
            AnnounceLeaderReady();
        if (_awaitsLevel && _components.Requests.Levels.MayWrite)
            AnnounceLevelReady();
        _components.Membership.Check();
        _components.Quiescence.ReportChanges();
        SendAnswers();
        UpdateMetrics();
        _components.MemoryShare.Check();
        _components.Fetches.Check();
        _components.AppendedEntries.Check();
        _components.Follower.Report();
        if (_halted is not { } halted)
            return;
        _halted = null;
        var (fault, detail) = HaltFaults.Of(halted.Reason, halted.Detail, _components.Writer.Failure);
        End(fault, detail);
    }

    public void End(ReplicaFault fault, string detail, bool isPermanent = false)
    {
        if (!HasEnded)
            _end(fault, detail, isPermanent);
    }

    /// <summary>Ends the incarnation and answers all pending requests. No further input reaches the core.</summary>
    public void Shutdown()
    {
        HasEnded = true;
        foreach (var component in _components.All.Reverse())
            component.Stop();
        SendAnswers();
    }

    /// <summary>Adapts to the site's cut and role.</summary>
    public void OnSiteChanged(bool hasRoleChanged)
    {
        if (hasRoleChanged)
        {
            Host.Metrics.Standby = null;
            _components.Membership.OnSiteRoleChanged();
            _components.ScheduledWork.OnSiteRoleChanged();
            _components.Requests.Admission.ProposeAgain();
            _components.Describer.NotifyLocalProxy();
        }

        _components.Follower.OnSiteChanged();
        UpdateMetrics();
    }

    /// <summary>Makes the leader move its group to the members of a switch-over.</summary>
    public void MoveTo(Raft.Membership.Configuration target) => _components.MemberChanges.MoveTo(target);

    /// <summary>Serves a replica that is being repaired. It requests no votes, so nothing else would wake a quiesced group.</summary>
    public void AssistRepair(Member member, StorageId replaced)
    {
        if (Core.IsAsleep && Core.Configuration?.Find(member.Identity) is not null)
            Step(Input.PeerHint(member.Id, PeerHintKind.Back));
        _components.MemberChanges.Replace(member.Identity with { Storage = replaced }, member);
    }

    public void Schedule(object key, TimeSpan delay, Action callback) =>
        Host.Timers.StartSingleTimer(key, new ReplicaTimer(this, callback), delay);

    public long NextNumber() => _waiters.NextNumber();

    public void SendAnswers()
    {
        if (!Host.Replies.IsEmpty)
            Host.Replies.Send(Leader, Role == RoleKind.Leader);
    }

    public bool AdmitSender(Identity member)
    {
        // The core drops a message that names this replica as its sender.
        if (member == Self)
            return true;
        var isAdmitted = Host.MovedPeers.Admit(member, member == Core.Leader);
        if (isAdmitted && Host.Peers.RecordObservedAddress(member, Host.Sender))
        {
            _components.MemberChanges.CorrectAddressesLater();
            _components.Snapshots.OnPeerMoved(member, Host.Sender.Path.Address);

            // The former process may be paused, so that its connection is still open.
            _components.Requests.Admission.Survey.OnConnectionLost(member);
        }

        return isAdmitted;
    }

    private void StepCore(in Input input)
    {
        // The core reuses its buffer, so a nested step would overwrite the effects that are still to be executed.
        if (_isExecutingEffects)
            throw new InvalidOperationException($"Cannot process the input {input.Kind} while the effects of another input are executed.");
        _isExecutingEffects = true;
        try
        {
            foreach (ref readonly var effect in Core.Step(input, Host.Now))
                Execute(effect);
        }
        finally
        {
            _isExecutingEffects = false;
        }
    }

    /// <summary>Runs after the step's effects, so that components can propose at once. Any step can end the leadership.</summary>
    private void AnnounceLeaderReady()
    {
        _hasBecomeReady = false;
        foreach (var component in _components.All.TakeWhile(_ => Role == RoleKind.Leader && !HasEnded))
            component.OnLeaderReady();
        _awaitsLevel = Role == RoleKind.Leader;
    }

    private void AnnounceLevelReady()
    {
        _awaitsLevel = false;
        foreach (var component in _components.All.TakeWhile(_ => Role == RoleKind.Leader && !HasEnded))
            component.OnLevelReady();
    }

    /// <summary>Executes an effect of the core, here or in the responsible component. An unknown effect throws.</summary>
    private void Execute(in Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Send:
                Send(effect.Envelope);
                break;
            case EffectKind.Persist:
                _components.Writer.Write(effect.Record);
                break;
            case EffectKind.Apply:
                _components.ReceiptScanner.ScanFrom(effect.Entries.Span[0].Index);
                _components.Requests.Apply(effect.Entries, effect.Waiters);
                break;
            case EffectKind.Admitted or EffectKind.Refused or EffectKind.Lost or EffectKind.ReadReady or EffectKind.ReadFailed:
                _components.Requests.Execute(effect);
                break;
            case EffectKind.ChangeDone or EffectKind.TransferDone:
                _components.AdminRequests.Answer(effect, _components.MemberChanges.IsCorrecting);
                break;
            case EffectKind.SetTimer:
                SetDeadline(effect.Deadline);
                break;
            case EffectKind.RoleChanged:
                OnRoleChanged(effect);
                break;
            case EffectKind.ConfigurationInForce:
                _components.Membership.OnConfigurationChanged(effect.Configuration, effect.Index);
                _components.MemberChanges.OnConfigurationChanged();
                break;
            case EffectKind.LeaderReady:
                _hasBecomeReady = true;
                break;
            case EffectKind.LeadershipLost:
                _awaitsLevel = false;
                foreach (var component in _components.All)
                    component.OnLeadershipLost();
                break;
            case EffectKind.Halt:
                _halted = (effect.HaltReason, effect.Detail);
                break;
            default:
                _components.Snapshots.Execute(effect);
                break;
        }
    }

    private void Send(Envelope envelope)
    {
        if (_components.OutdatedMembers.Contains(envelope.To))
            return;
        envelope = OutdatedMembers.WithSenderLevel(_components.Requests.Queries.Checks?.OnSending(envelope) ?? envelope);
        if (envelope.Body is AppendEntries { Entries.IsEmpty: false } append && SmrMetrics.ReplicationBytes.Enabled)
            Host.Metrics.Replicated(JournalWriter.SizeOf(append.Entries.Span));
        _pacing?.OnSent(envelope.Body);
        if (!_components.Quiescence.TrySendCoalesced(envelope))
            Host.Peers.Tell(envelope.To, envelope, Host.Me);
    }

    private void SetDeadline(TimeSpan deadline)
    {
        if (deadline == TimeSpan.MaxValue)
            _deadline.Cancel();
        else
            _deadline.Start((_pacing?.Schedule(deadline) ?? deadline) - Host.Clock);
    }

    private void OnDeadline()
    {
        _pacing?.OnTimer(Host.Clock, Role);
        _components.Requests.KeepAwake();
        Step(Input.TimerFired());
        _components.Log.CheckFollowers();
        _components.LeaderZone.OnCoreActive();
        _components.Handover.Check();
    }

    private void OnRoleChanged(in Effect effect)
    {
        if (Role == RoleKind.Leader && effect.Role != RoleKind.Leader)
            _components.MemberChanges.FailPendingAdditions(
                "Leadership was lost before the change began, so the change was not made.", tryAgain: true);
        if (effect.Role != Role)
        {
            Role = effect.Role;
            if (effect.Role == RoleKind.Leader)
                _components.Versions.OnBecameLeader();
            _components.Requests.Admission.Reset(_lastLeader);
        }

        if (effect.Role == RoleKind.Candidate)
            Host.Metrics.ElectionStarted();
        if (effect.Leader != Identity.None && effect.Leader != _lastLeader)
        {
            _lastLeader = effect.Leader;
            Host.Metrics.LeaderChanged();
        }

        if (effect.Leader != Identity.None)
        {
            // Send this step's refusals first, so that the refused proxies also get the notification.
            SendAnswers();
            Host.Replies.AnnounceLeader(Leader);
            foreach (var component in _components.All)
                component.OnLeaderKnown();
        }

        Host.Publish(
            new SmrRoleChanged(Host.Settings.Name, effect.Role.ToString(), effect.Term.Value, Host.Peers.NameOf(effect.Leader.Member)));
    }

    private void UpdateMetrics()
    {
        if (HasEnded)
            return;
        Host.Metrics.Role = Core.Role switch
        {
            RoleKind.Follower => ReplicaRole.Follower,
            RoleKind.PreCandidate => ReplicaRole.PreCandidate,
            RoleKind.Candidate => ReplicaRole.Candidate,
            RoleKind.Leader => ReplicaRole.Leader,
            _ => ReplicaRole.None,
        };
        Host.Metrics.Term = Core.Term.Value;
        Host.Metrics.CommitIndex = Core.CommitIndex.Value;
        Host.Metrics.AppliedIndex = Core.AppliedIndex.Value;
        Host.Metrics.LastLogIndex = Core.LastEntry.Index.Value;
        Host.Metrics.LogBytes = Core.LogBytes;
        Host.Metrics.HasLeader = Core.Leader != Identity.None;
        _components.Log.Check();
    }
}
