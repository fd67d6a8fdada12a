using System.Diagnostics;
using System.Text;
using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Upgrades;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Pipeline;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Handles the commands of one incarnation, from the proxies through the core and the state machine to the replies. Queries go to
/// <see cref="Queries"/>. Each request gets exactly one reply.
/// </summary>
internal sealed class CommandHandler : ReplicaComponent
{
    private readonly IReplicaIncarnation _incarnation;
    private readonly IActorRef _machine;
    private readonly ReplicaContext _host;
    private readonly ReplySender _replies;
    private readonly WaiterTable _waiters;

    // Both are null without follower-replies.
    private readonly ReplyDelegator? _delegator;
    private readonly FollowerReplier? _replier;
    private bool _isFlushing;

    public CommandHandler(IReplicaIncarnation incarnation, IActorRef machine, Props code, WaiterTable waiters, VersionNegotiator versions)
    {
        _incarnation = incarnation;
        _machine = machine;
        _waiters = waiters;
        _host = incarnation.Host;
        _replies = incarnation.Host.Replies;
        Codes = new CodeComparison(incarnation, versions);
        Support = new CommandSupportResponder(incarnation, versions, Codes);
        Queries = new QueryHandler(incarnation, this, machine);
        Admission = new CommandAdmission(incarnation, this, versions);
        Decisions = new DecisionProposer(incarnation, this, machine, waiters);
        Rounds = new CommandRounds(incarnation, Decisions, Admission.ProposeAgain);
        Switch = new DecisionSwitch(incarnation, this, Decisions);
        Levels = new FeatureLevelDriver(incarnation, () => Admission.IsPaused, () => Admission.Survey.IsTermNew);
        versions.HoldMayHaveEnded += Admission.ProposeAgain;
        if (!_host.Settings.FollowerReplies || incarnation.IsWitness)
            return;
        var fingerprint = _host.Settings.Region.Length == 0 ? CodeFingerprint.Of(code, _host.Health.Platform.Missing) : 0;
        (_delegator, _replier) = (new ReplyDelegator(incarnation, waiters, fingerprint), new FollowerReplier(incarnation, fingerprint));
    }

    /// <summary>The admission check through which commands reach the core.</summary>
    public CommandAdmission Admission { get; }

    public CommandSupportResponder Support { get; }

    public CodeComparison Codes { get; }

    public CommandRounds Rounds { get; }

    public QueryHandler Queries { get; }

    public DecisionProposer Decisions { get; }

    public DecisionSwitch Switch { get; }

    public FeatureLevelDriver Levels { get; }

    private ulong RootId => _incarnation.Forks.RootIdOf(_incarnation.Core.Group);

    private ReplicaTimer FlushTimer => field ??= new(_incarnation, Flush);

    public override void Register(ComponentRoutes routes)
    {
        routes.On<ReplyDelegation>(delegation => _replier?.OnDelegated(delegation));
        routes.On<CheckCommandSupport>(request => Support.OnRequest(request, Admission.Reader));
        routes.On<CommandSupportResponse>(Admission.OnCheckResponse);
        routes.On<DisassociatedEvent>(
            lost => Admission.OnConnectionLost(_host.Peers.MemberAt(lost.RemoteAddress)),
            when: _ => _incarnation.Role == RoleKind.Leader);
        routes.On<ScheduledWorkBlocked>(
            blocked => _host.Health.BlockedWork = blocked.Reason, when: _ => _host.Sender.Equals(_machine) && Decisions.IsActive);
    }

    public override GroupStatus AddStatus(GroupStatus status) => status with { Objections = Admission.Survey.DescribeObjections() };

    public override void Stop() => FailPending();

    public void OnBatch(CommandBatch batch)
    {
        if (!_host.Site.TakesCommands && _incarnation.Role == RoleKind.Leader)
        {
            foreach (var request in batch.Requests)
                _replies.Refuse(new Waiter(_host.Sender, request.Id), RefusalReason.Transferring);
            _incarnation.SendAnswers();
            return;
        }

        var lacksLease = _incarnation.Role == RoleKind.Leader && _replies.MustWithhold();
        var rootId = _incarnation.Role == RoleKind.Leader ? RootId : 0;
        var replier = _delegator?.ReplierOf(batch);
        foreach (var request in batch.Requests)
        {
            if (lacksLease && IsForUsers(request.Kind))
                _replies.Refuse(new Waiter(_host.Sender, request.Id), RefusalReason.Halted);
            else if (rootId != 0 && request.SessionRootId != 0 && request.SessionRootId != rootId)
                _replies.Add(_host.Sender, new Reply(request.Id, ReplyKind.SessionExpired, EntryId.Zero, RefusalReason.None, default));
            else if (IsForUsers(request.Kind) || (request.Kind == EntryKind.EffectAnswer && _host.Sender.Equals(_host.EffectExecutor)))
                Admission.Add(
                    new Proposal(
                        _waiters.Add(new Waiter(_host.Sender, request.Id) { Span = SpanOf(batch, request.Id), Replier = replier }),
                        request.Kind,
                        CommandKinds.WithStamp(request)),
                    request.Mark);
            else
                _replies.Add(_host.Sender, new Reply(request.Id, ReplyKind.Invalid, EntryId.Zero, RefusalReason.None, default));
        }

        FlushLater();
    }

    /// <summary>Schedules a flush after the messages that are already in the mailbox, which batches requests without a timer.</summary>
    public void FlushLater()
    {
        if (_isFlushing)
            return;
        _isFlushing = true;
        FlushTimer.Post();
    }

    /// <summary>
    /// Counts commands that the core has not seen yet as activity. A quiesced leader sends no heartbeats, so a follower that gets a proxy's
    /// retry would start an election.
    /// </summary>
    public void KeepAwake()
    {
        if (Admission.HasPending || Decisions.HasCommands)
            _incarnation.Step(Input.Proposed(default));
    }

    /// <summary>Schedules a flush for commands that wait for an answer, which may never come.</summary>
    public void FlushAfter(TimeSpan delay) => FlushTimer.Start(delay);

    /// <summary>Sends committed entries to the state machine.</summary>
    public void Apply(ReadOnlyMemory<Entry> entries, ReadOnlyMemory<long> waiters)
    {
        _machine.Tell(
            new ApplyEntries(entries,
                WantReplies: !waiters.IsEmpty || _replier is { IsWaiting: true } || _host.Settings.ExternalOrder is not null)
            {
                DecodedCommands = Admission.TakeDecoded(entries.Span),
                Waiters = waiters,
                IsMemoryFull = _host.Health.Storage.Memory.IsFull,
            }, _host.Me);
        Queries.OnEntriesDispatched(entries.Span[^1].Index);
    }

    /// <summary>Replies with the outcomes of the entries that the state machine has applied.</summary>
    public void OnApplied(EntriesApplied applied)
    {
        Switch.OnApplied(applied.Decisions);
        var awaitedLevel = !Levels.MayWrite;
        Levels.OnApplied(applied.FeatureLevel);
        if (awaitedLevel)
            Admission.ProposeAgain();
        _replies.SetRootId(RootId);
        _host.Metrics.IdempotencyKeys = applied.IdempotencyKeys;
        _replier?.OnApplied(applied);
        var waiters = applied.Waiters.Span;
        for (var i = 0; i < waiters.Length; i++)
        {
            var outcome = applied.Outcomes.Span[i];
            var isVoid = outcome.Kind == ReplyKind.Refused;
            if (waiters[i] == 0 || Decisions.OnOutcome(waiters[i], isVoid))
                continue;
            if (isVoid)
                Refuse(waiters[i], RefusalReason.NotLeader);
            else if (!_waiters.TryTake(waiters[i], out var waiter))
                continue;
            else if (_replies.MustWithhold())
                _replies.ReportUnknown(waiter, outcome.At);
            else
                _replies.Add(waiter, outcome);
        }
    }

    /// <summary>Executes an effect of the core that concerns requests.</summary>
    public void Execute(in Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Admitted:
                var at = effect.At;
                foreach (var proposal in effect.Proposals.Span)
                {
                    _waiters.Admit(proposal.Waiter);
                    Admission.Admitted(proposal.Waiter, at);
                    _delegator?.OnAdmitted(proposal, at.Index);
                    at = at with { Index = at.Index.Next };
                }

                break;
            case EffectKind.Refused:
                foreach (var proposal in effect.Proposals.Span)
                {
                    Decisions.OnRefused(proposal.Waiter);
                    Refuse(proposal.Waiter, effect.Reason);
                }

                break;
            case EffectKind.Lost:
                if (_waiters.TryTake(effect.Waiter, out var lost))
                    _replies.ReportLost(lost, effect.At);
                break;
            case EffectKind.ReadFailed:
                Queries.Refuse(effect.Waiters, effect.Reason);
                break;
            case EffectKind.ReadReady:
                Queries.Confirm(effect.Waiters, effect.Index);
                break;
            default:
                throw new InvalidOperationException($"The effect {effect.Kind} does not concern requests.");
        }
    }

    /// <summary>Refuses a command that has not entered the log.</summary>
    public void Refuse(long number, RefusalReason reason)
    {
        if (_waiters.TryTake(number, out var waiter))
            _replies.Refuse(waiter, reason);
    }

    /// <summary>
    /// Rejects a command that is not admitted to the log. A session command may be the retry of one that ran earlier, when the members
    /// could run it. Its recorded outcome is therefore looked up like a linearizable query, and it is rejected only if it certainly never
    /// ran.
    /// </summary>
    public void Decline(in Proposal proposal, string refusal, ReasonCode code)
    {
        if (!_waiters.TryTake(proposal.Waiter, out var waiter))
            return;
        if (proposal.Kind == EntryKind.SessionCommand || proposal.Kind.Unchecked == EntryKind.VettedSessionCommand)
        {
            Queries.LookUpOutcome(waiter, proposal.Payload, refusal, code);
            return;
        }

        _replies.Add(waiter, new Outcome(ReplyKind.Invalid, EntryId.Zero, Encoding.UTF8.GetBytes(refusal)) { Code = code });
    }

    /// <summary>
    /// Answers all pending requests when the incarnation ends. Commands that never entered the log are refused, and the others get an
    /// unknown outcome.
    /// </summary>
    public void FailPending()
    {
        foreach (var (waiter, isAdmitted) in _waiters.TakeAll())
        {
            if (isAdmitted)
                _replies.ReportLost(waiter, EntryId.Zero);
            else
                _replies.Refuse(waiter, RefusalReason.Halted);
        }

        Queries.RefuseAll();
    }

    /// <summary>Reports an unknown outcome for all commands that are in the log, whatever this replica computes for them.</summary>
    public void ForgetAdmitted()
    {
        foreach (var waiter in _waiters.TakeAdmitted())
            _replies.ReportLost(waiter, EntryId.Zero);
    }

    private void Flush()
    {
        _isFlushing = false;

        // A quiesced leader does not know which members are reachable.
        if (_incarnation.Core.IsAsleep)
            KeepAwake();

        // An asynchronous handler may have seen a shard that is already past its cut, so its decision waits for the pause too.
        if (!Admission.IsPaused)
            Decisions.Propose();
        Admission.Propose();
        Queries.Flush();
        _incarnation.SendAnswers();
    }

    private Activity? SpanOf(CommandBatch batch, long request) =>
        batch.Spans?.GetValueOrDefault(request) is { } span
            ? SmrTracing.StartReplication(_host.Settings.Name, _host.Settings.NodeName, span, batch.TraceStates?.GetValueOrDefault(request))
            : null;

    private static bool IsForUsers(EntryKind kind) =>
        kind == EntryKind.Command || kind == EntryKind.SessionCommand || kind == EntryKind.OpenSession || kind == EntryKind.CloseSession;
}
