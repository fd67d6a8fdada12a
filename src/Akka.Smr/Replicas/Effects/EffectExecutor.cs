using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Effects;

/// <summary>
/// Executes a group's effects while this node's replica is the leader. Each effect is retried until its result is in the log. Running out
/// of attempts also produces a result, if the state machine handles that. The executor is separate from the replica actor, so that a user's
/// actor that is slow to stop cannot block the replica.
/// </summary>
internal sealed class EffectExecutor : TimerActor
{
    // A new leader deserializes all pending effects to learn their types. It must not hold the replicas' dispatcher meanwhile.
    private const int MaxReadsAtOnce = 256;

    private static readonly TimeSpan ReviewInterval = TimeSpan.FromSeconds(1);

    private readonly GroupSettings _settings;
    private readonly EffectWorkers _workers;
    private readonly EffectResultEncoder _results;
    private readonly StalledEffects _stalled;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IssuedKeys _issuedKeys = IssuedKeys.Of(Context.System);
    private readonly RandomSource _random;
    private readonly SiteLease? _lease;
    private readonly Func<bool>? _losesAnswer = LostAnswersSetup.Of(Context.System);
    private readonly Dictionary<Type, EffectPolicy> _policies = [];
    private readonly SortedDictionary<WorkId, EffectExecution> _effects = [];

    // The effects whose types are not known yet, oldest first.
    private readonly LinkedList<EffectExecution> _unread = [];

    // Effects by the request id under which their result was proposed.
    private readonly Dictionary<long, EffectExecution> _proposed = [];
    private EffectBacklog _backlog = new();
    private IActorRef _replica = ActorRefs.Nobody;
    private string _keyPrefix = "";
    private ForkHistory _forks = ForkHistory.None;
    private long _lastProposal;
    private bool _readsOn;

    public EffectExecutor(GroupSettings settings, EffectWorkers workers)
    {
        _settings = settings;
        _workers = workers;
        _results = new EffectResultEncoder(Context.System.Serialization, settings);
        _stalled = new StalledEffects(settings, FailingCalls.Of(Context.System));
        _lease = SiteContext.Of(Context.System).LeaseFor(settings.Owner);
        _random = RandomSource.For(Context.System, $"calls of {settings.Name}");
    }

    public static Props Props(GroupSettings settings, EffectWorkers workers) => Actor.Props.Create<EffectExecutor>(settings, workers);

    protected override void PostStop() => EndAll();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case StartEffects all:
                DropAll();
                _replica = Sender;
                (_keyPrefix, _forks) = (all.KeyPrefix, all.Forks);
                Add(all.Effects);
                break;
            case EffectsChanged changed when Sender.Equals(_replica):
                Add(changed.Opened);
                foreach (var effect in changed.Withdrawn)
                    Remove(effect, DiscardCall.Moved);
                foreach (var effect in changed.Closed)
                    Remove(effect, DiscardCall.Done);
                break;
            case StopEffects:
                DropAll();
                break;
            case DiscardCall request:
                Discard(request);
                break;
            case ReadOn:
                _readsOn = false;
                break;
            case AttemptAnswered answered when FindByAttempt(answered.EffectId, answered.Number) is { } effect:
                OnAttemptEnded(effect);
                OnAttemptAnswered(effect, answered.Answer);
                break;
            case AttemptFailed failed when FindByAttempt(failed.EffectId, failed.Number) is { } effect:
                OnAttemptEnded(effect);
                OnAttemptFailed(effect, failed.Reason, failed.Cause);
                break;
            case ReplyBatch batch:
                foreach (var reply in batch.Replies)
                    OnProposalReply(reply);
                break;
            case RetryEffect again when _effects.TryGetValue(again.EffectId, out var effect):
                if (effect.Answer is { } answer)
                    Propose(effect, answer);
                else
                    EffectBacklog.Retry(effect);
                break;
        }

        var now = Context.System.Scheduler.MonotonicClock;
        ReadTypes(now);
        StartAttempts(now);
        Report(_backlog.FindDelayed(now));
    }

    private void Add(IReadOnlyList<PendingEffect> effects)
    {
        foreach (var pending in effects)
        {
            var effect = new EffectExecution(pending);
            if (_effects.TryAdd(pending.Id, effect))
                _unread.AddLast(effect);
        }
    }

    private void Remove(WorkId id, AdministrationDone ofDiscard)
    {
        if (!_effects.Remove(id, out var effect))
            return;
        Timers.Cancel(id);
        _backlog.Remove(effect);
        _proposed.Remove(effect.Proposal);
        End(effect, ofDiscard);
    }

    private void End(EffectExecution effect, AdministrationDone ofDiscard)
    {
        _stalled.OnRemoved(effect);
        effect.AnswerDiscarders(ofDiscard);
        if (effect.Worker is { } worker)
            Context.Stop(worker);
    }

    private void EndAll()
    {
        foreach (var effect in _effects.Values)
            End(effect, DiscardCall.Unknown);
    }

    /// <summary>Drops all effects when leadership is lost. Work that has already started may continue, but its reply is ignored.</summary>
    private void DropAll()
    {
        EndAll();
        Timers.CancelAll();
        _effects.Clear();
        _unread.Clear();
        _proposed.Clear();
        _backlog = new EffectBacklog();
        Report(delayed: null);
        _replica = ActorRefs.Nobody;
    }

    /// <summary>Puts the next new effects into the queues of their types.</summary>
    private void ReadTypes(TimeSpan now)
    {
        if (_readsOn)
            return;
        for (var i = 0; i < MaxReadsAtOnce && _unread.First?.Value is { } effect; i++)
        {
            _unread.RemoveFirst();
            if (_effects.GetValueOrDefault(effect.Pending.Id) != effect)
                continue;
            var stored = effect.TryRead(Context.System.Serialization, out _);
            var message = (stored as IEffectEnvelope)?.Message ?? stored;
            var policy = PolicyOf(message is null ? typeof(object) : _workers.RoutedTypeOf(message));
            effect.Policy = policy;
            effect.Call = _workers.CallOf(effect.Pending.Message);
            var order = (object?)effect.Call ?? (effect.Pending.IsOrdered ? "" : _workers.OrderOf?.Invoke(effect.Pending.Message));
            _backlog.Add(effect, policy.IsUnhandled ? null : policy.QueueOf(message), order, now);
            _stalled.OnAdded(effect);
        }

        _readsOn = _unread.Count > 0;
        if (_readsOn)
            Self.Tell(new ReadOn());
    }

    private EffectPolicy PolicyOf(Type type)
    {
        if (_policies.TryGetValue(type, out var policy))
            return policy;
        var route = type == typeof(object) ? null : _workers.Find(type);
        var options = route?.Limits.ApplyTo(_settings.Effects) ?? _settings.Effects;
        policy = new EffectPolicy(type, options, _workers.AttemptWith(route, Context.Dispatcher.Id), route);
        if (policy.IsUnhandled)
            _log.Error("Group {0}: {1}", _settings.Name, EffectsOverdue.DescribeUnhandled(type));
        _policies.Add(type, policy);
        return policy;
    }

    private void StartAttempts(TimeSpan now)
    {
        while (_lease is not { IsHeld: false } && _backlog.StartAttempt(now) is { } effect)
        {
            if (effect.Discarders is null)
                StartAttempt(effect);
            else
                EffectBacklog.EndAttempt(effect);
        }

        if (!Timers.IsTimerActive(Signal.Review) && _backlog.HasWaiting)
            Timers.StartSingleTimer(Signal.Review, _lease is { IsHeld: false } ? _settings.Raft.HeartbeatInterval : ReviewInterval);
    }

    private void StartAttempt(EffectExecution effect)
    {
        effect.Attempts++;
        effect.Message = effect.TryRead(Context.System.Serialization, out var error);
        if (effect is not { Message: { } message, Policy: { Attempt: { } attempt } policy })
        {
            effect.Message = null;
            OnAttemptEnded(effect);
            OnAttemptFailed(effect, $"The effect's message cannot be deserialized on this node: {error}");
            return;
        }

        var call = new EffectCall(message, IdempotencyKeys.Of(_keyPrefix, _forks, effect.Pending.Id), effect.Attempts);
        call = WorkerCalls.Of(call, _settings.Name, _keyPrefix, _forks, effect.Pending.Id);
        _issuedKeys.AddEffect(call.Key);
        effect.Worker = Context.ActorOf(attempt);
        effect.Worker.Tell(new BeginAttempt(effect.Pending.Id, call, policy.Options.AttemptTimeout));
    }

    private static void OnAttemptEnded(EffectExecution effect)
    {
        effect.Worker = null;
        EffectBacklog.EndAttempt(effect);
    }

    private EffectExecution? FindByAttempt(WorkId id, int number) =>
        _effects.TryGetValue(id, out var effect) && effect.Attempts == number && Sender.Equals(effect.Worker) ? effect : null;

    private void OnAttemptAnswered(EffectExecution effect, object answer)
    {
        // The attempt does not count and its repetition does not wait, so a simulation's effects end as they would without the loss.
        var isLost = !effect.HasAnswered && _losesAnswer?.Invoke() == true;
        effect.HasAnswered = true;
        if (isLost)
        {
            effect.Attempts--;
            EffectBacklog.Retry(effect);
            return;
        }

        if (!_results.TryEncodeReply(effect.Message!, answer, out var command, out var error))
        {
            OnAttemptFailed(effect, error);
            return;
        }

        // The target's key has the outcome, so no repetition can change the order. The next call need not wait for this group's log.
        Propose(effect, command);
        if (effect.Call is not null)
            _backlog.Release(effect);
    }

    /// <summary>Ends a call with an empty result. Its successors wait for that entry, because another leader would repeat it.</summary>
    private void Discard(DiscardCall request)
    {
        var effect = _effects.Values.FirstOrDefault(
            one => one.Call?.Caller == request.Caller && FailingCall.NameOf(one.Pending.Id) == request.Name);
        if (effect is null or { Answer: not null, Discarders: null })
        {
            Sender.Tell(DiscardCall.NotFound);
            return;
        }

        (effect.Discarders ??= []).Add(Sender);
        if (effect.Answer is not null)
            return;
        if (effect.Worker is { } worker)
            Context.Stop(worker);
        OnAttemptEnded(effect);
        Timers.Cancel(effect.Pending.Id);
        Propose(effect, _results.Encode(_workers.CompletionOf(effect.Pending.Message)));
    }

    private void OnAttemptFailed(EffectExecution effect, string reason, Exception? cause = null)
    {
        var isLast = effect.Attempts >= effect.Policy!.Options.MaxAttempts;

        // Nothing else logs the stack trace of a handler. An outage would repeat it for every attempt.
        var hasNewTrace = cause?.GetType() != effect.LastException && cause?.StackTrace is not null;
        effect.LastException = cause?.GetType();
        _log.Warning(
            hasNewTrace ? cause : null,
            "Group {0}: attempt {1} of effect {2} ({3}) has failed{4}: {5}",
            _settings.Name, effect.Attempts, effect.Pending.Id, effect.Policy.Type.Name,
            isLast ? ", and effects.max-attempts is reached" : "", Identifiers.OnOneLine(reason));
        _stalled.OnFailed(effect, reason, Context.System.Scheduler.Now);
        if (isLast)
            GiveUp(effect, reason);
        else
            TryAgain(effect);
    }

    private void GiveUp(EffectExecution effect, string reason)
    {
        // No handler could compensate for an effect that this node cannot read. It waits for other code, or for another leader.
        if (effect.Message is not { } message || effect.Policy!.Route is { GivesUp: false })
        {
            KeepTrying(effect);
            return;
        }

        effect.IsGivenUp = true;
        Propose(effect, _results.EncodeGivenUp(message, reason));
    }

    /// <summary>Retries an effect whose failure no handler takes. Its next failure is proposed again, in case of new code.</summary>
    private void KeepTrying(EffectExecution effect)
    {
        _stalled.OnOverdue(effect);
        effect.IsGivenUp = false;
        TryAgain(effect);
    }

    private void TryAgain(EffectExecution effect)
    {
        effect.Message = null;
        effect.Answer = null;
        ScheduleRetry(effect);
    }

    private void ScheduleRetry(EffectExecution effect)
    {
        var options = effect.Policy!.Options;
        effect.Backoff ??= new Backoff(options.RetryInterval, options.MaxRetryInterval, _random.Next);
        Timers.StartSingleTimer(effect.Pending.Id, new RetryEffect(effect.Pending.Id), effect.Backoff.Next());
    }

    private void Propose(EffectExecution effect, byte[] answer)
    {
        (effect.Answer, effect.Proposal) = (answer, ++_lastProposal);
        _proposed.Add(effect.Proposal, effect);
        EffectBacklog.SetProposed(effect, isProposed: true);
        _replica.Tell(
            new CommandBatch([new Request(effect.Proposal, EntryKind.EffectAnswer, EffectResult.Encode(effect.Pending.Id, answer))]), Self);
    }

    /// <summary>
    /// Handles the replica's reply to a proposed result. A result that reached the log is also reported by <see cref="EffectsChanged"/>.
    /// </summary>
    private void OnProposalReply(in Reply reply)
    {
        if (!_proposed.Remove(reply.Id, out var effect))
            return;
        EffectBacklog.SetProposed(effect, isProposed: false);
        switch (reply.Kind)
        {
            case ReplyKind.Done or ReplyKind.ReplyTooLarge:
                break;
            case ReplyKind.Failed:
                _log.Warning(
                    "Group {0}: the result of effect {1} was not applied: {2}", _settings.Name, effect.Pending.Id,
                    Identifiers.OnOneLine(Text(reply)));
                break;

            // A shard refuses to set an ordered effect aside, because its successors would overtake it.
            case ReplyKind.Invalid when effect.IsGivenUp:
            case ReplyKind.Refused when effect is { IsGivenUp: true, Place.Order: not null }:
                KeepTrying(effect);
                break;
            case ReplyKind.Invalid when effect.Discarders is null:
                OnAttemptFailed(effect, $"The effect's reply was rejected. {Text(reply)}");
                break;
            default:
                // The result may or may not be in the log. Proposing it again is safe, because only the first one counts.
                ScheduleRetry(effect);
                break;
        }
    }

    private static string Text(in Reply reply) => System.Text.Encoding.UTF8.GetString(reply.Payload.Span);

    private void Report(EffectExecution? delayed)
    {
        if (_stalled.TakeReport(delayed) is { } report)
            _replica.Tell(report, Self);
    }

    private enum Signal
    {
        /// <summary>Attempts may have become slow, effects delayed, or the site's lease held.</summary>
        Review,
    }

    private sealed record ReadOn : ILocalMessage;
}
