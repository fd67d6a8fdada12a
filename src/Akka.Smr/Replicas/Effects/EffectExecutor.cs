using Akka.Actor;
using Akka.Event;
using Akka.Smr.Fidelity;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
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
    private readonly GroupSettings _settings;
    private readonly Props _worker;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RandomSource _random;
    private readonly SiteLease? _lease;
    private readonly SortedDictionary<WorkId, EffectExecution> _effects = [];

    // The effects that wait only for their turn. During an outage most others back off, and no message may cost a pass over them.
    private readonly SortedSet<WorkId> _ready = [];

    // Effects by the request id under which their result was proposed.
    private readonly Dictionary<long, EffectExecution> _proposed = [];
    private IActorRef _replica = ActorRefs.Nobody;
    private string _keyPrefix = "";
    private ForkHistory _forks = ForkHistory.None;
    private long _lastProposal;
    private int _running;
    private int _overdue;

    public EffectExecutor(GroupSettings settings, Props worker)
    {
        _settings = settings;
        _worker = worker;
        _lease = SiteContext.Of(Context.System).LeaseFor(settings.Owner);
        _random = RandomSource.For(Context.System, $"calls of {settings.Name}");
    }

    private int MaxResultBytes => _settings.Raft.MaxCommandBytes - EffectResult.HeaderBytes;

    public static Props Props(GroupSettings settings, Props worker) => Actor.Props.Create(() => new EffectExecutor(settings, worker));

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
                foreach (var effect in changed.Closed)
                    Remove(effect);
                break;
            case StopEffects:
                DropAll();
                break;
            case AttemptAnswered answered when FindByAttempt(answered.EffectId, answered.Number) is { } effect:
                OnAttemptEnded(effect);
                OnAttemptAnswered(effect, answered.Answer);
                break;
            case AttemptFailed failed when FindByAttempt(failed.EffectId, failed.Number) is { } effect:
                OnAttemptEnded(effect);
                OnAttemptFailed(effect, failed.Reason);
                break;
            case ReplyBatch batch:
                foreach (var reply in batch.Replies)
                    OnProposalReply(reply);
                break;
            case RetryEffect again when _effects.TryGetValue(again.EffectId, out var effect):
                if (effect.Answer is { } answer)
                    Propose(effect, answer);
                else
                    _ready.Add(again.EffectId);
                break;
        }

        StartAttempts();
    }

    private void Add(IReadOnlyList<PendingEffect> effects)
    {
        foreach (var effect in effects)
        {
            var backoff = new Backoff(_settings.Effects.RetryInterval, _settings.Effects.MaxRetryInterval, _random.Next);
            if (_effects.TryAdd(effect.Id, new EffectExecution(effect, backoff)))
                _ready.Add(effect.Id);
        }
    }

    private void Remove(WorkId id)
    {
        if (!_effects.Remove(id, out var effect))
            return;
        Timers.Cancel(id);
        _ready.Remove(id);
        _proposed.Remove(effect.Proposal);
        if (effect.IsOverdue)
            _replica.Tell(new EffectsOverdue(--_overdue), Self);
        if (effect.Worker is { } worker)
            Context.Stop(worker);
        OnAttemptEnded(effect);
    }

    /// <summary>Drops all effects when leadership is lost. Work that has already started may continue, but its reply is ignored.</summary>
    private void DropAll()
    {
        foreach (var id in _effects.Keys.ToArray())
            Remove(id);
        _replica = ActorRefs.Nobody;
    }

    /// <summary>Starts the effects that are ready, oldest first, up to the concurrency limit.</summary>
    private void StartAttempts()
    {
        while (_running < _settings.Effects.MaxConcurrent && _ready.Count > 0)
        {
            if (_lease is { IsHeld: false })
            {
                Timers.StartSingleTimer(Signal.CheckLease, _settings.Raft.HeartbeatInterval);
                return;
            }

            var oldest = _ready.Min;
            _ready.Remove(oldest);
            StartAttempts(_effects[oldest]);
        }
    }

    private void StartAttempts(EffectExecution call)
    {
        call.Attempts++;
        try
        {
            call.Message ??= UserPayload.Decode(Context.System.Serialization, call.Pending.Message);
        }
        catch (Exception unreadable)
        {
            OnAttemptFailed(call, $"The effect's message cannot be deserialized on this node: {unreadable.Message}");
            return;
        }

        _running++;
        var effectCall = new EffectCall(call.Message!, IdempotencyKeys.Of(_keyPrefix, _forks, call.Pending.Id), call.Attempts);
        call.Worker = Context.ActorOnSameDispatcher(
            EffectAttempt.Props(_worker, effectCall, call.Pending.Id, _settings.Effects.AttemptTimeout));
    }

    private void OnAttemptEnded(EffectExecution effect)
    {
        if (effect.Worker is null)
            return;
        effect.Worker = null;
        _running--;
    }

    private EffectExecution? FindByAttempt(WorkId id, int number) =>
        _effects.TryGetValue(id, out var effect) && effect.Attempts == number && Sender.Equals(effect.Worker) ? effect : null;

    private void OnAttemptAnswered(EffectExecution call, object answer)
    {
        byte[] command;
        try
        {
            var guard = LossGuard.ForReplies(_settings.LossyState == LossyStateHandling.Warn);
            command = UserPayload.Encode(Context.System.Serialization, answer, RulesFor.EffectResult(guard));
        }
        catch (Exception exception)
        {
            OnAttemptFailed(call, $"The effect's reply, {TypeOf(answer)}, can't be serialized: {exception.Message}");
            return;
        }

        if (command.Length > MaxResultBytes && !UserPayload.IsExempt(command, _settings))
            OnAttemptFailed(
                call,
                $"The effect's reply, {TypeOf(answer)}, has {command.Length} bytes, but the limit is {MaxResultBytes}; see "
                + $"max-command-bytes.");
        else
            Propose(call, command);
    }

    private static Type TypeOf(object answer) => ((answer as ICommandEnvelope)?.Message ?? answer).GetType();

    private static byte[] Encode(object? message) => UserPayload.Encode(Context.System.Serialization, message, RulesFor.Message());

    private void OnAttemptFailed(EffectExecution call, string reason)
    {
        var isLast = call.Attempts >= _settings.Effects.MaxAttempts;
        _log.Warning(
            "Group {0}: attempt {1} of effect {2} has failed{3}: {4}",
            _settings.Name, call.Attempts, call.Pending.Id, isLast ? ", and effects.max-attempts is reached" : "",
            Identifiers.OnOneLine(reason));
        if (isLast)
        {
            GiveUp(call, reason);
            return;
        }

        call.Answer = null;
        ScheduleRetry(call);
    }

    private void GiveUp(EffectExecution effect, string reason)
    {
        // No handler could compensate for an effect that this node cannot read. It waits for other code, or for another leader.
        if (effect.Message is not { } message)
        {
            KeepTrying(effect);
            return;
        }

        effect.IsGivenUp = true;
        Propose(effect, TryEncodeAsCommand(new EffectGivenUp(message, reason)) ?? GivenUpCodec.Write(reason, MaxResultBytes));
    }

    /// <summary>
    /// Serializes the failure as an ordinary command, which all versions can read, so that it need not wait for an upgrade. The effect's
    /// message is embedded as JSON regardless of its serializer. Returns null if the result is too large or does not round-trip.
    /// </summary>
    private byte[]? TryEncodeAsCommand(EffectGivenUp givenUp)
    {
        try
        {
            var command = Encode(givenUp);
            return command.Length <= MaxResultBytes && UserPayload.Decode(Context.System.Serialization, command) is EffectGivenUp read
                && Encode(read.Message).AsSpan().SequenceEqual(Encode(givenUp.Message)) ? command : null;
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>Retries an effect whose failure no handler takes. Its next failure is proposed again, in case of new code.</summary>
    private void KeepTrying(EffectExecution effect)
    {
        if (!effect.IsOverdue)
            _replica.Tell(new EffectsOverdue(++_overdue), Self);
        effect.IsOverdue = true;
        effect.IsGivenUp = false;
        effect.Answer = null;
        ScheduleRetry(effect);
    }

    private void ScheduleRetry(EffectExecution effect) =>
        Timers.StartSingleTimer(effect.Pending.Id, new RetryEffect(effect.Pending.Id), effect.Backoff.Next());

    private void Propose(EffectExecution effect, byte[] answer)
    {
        (effect.Answer, effect.Proposal) = (answer, ++_lastProposal);
        _proposed.Add(effect.Proposal, effect);
        _replica.Tell(
            new CommandBatch([new Request(effect.Proposal, EntryKind.EffectAnswer, EffectResult.Encode(effect.Pending.Id, answer))]), Self);
    }

    /// <summary>
    /// Handles the replica's reply to a proposed result. A result that reached the log is also reported by <see cref="EffectsChanged"/>.
    /// </summary>
    private void OnProposalReply(in Reply reply)
    {
        if (!_proposed.Remove(reply.Id, out var call))
            return;
        switch (reply.Kind)
        {
            case ReplyKind.Done or ReplyKind.ReplyTooLarge:
                break;
            case ReplyKind.Failed:
                _log.Warning(
                    "Group {0}: the result of effect {1} was not applied: {2}", _settings.Name, call.Pending.Id,
                    Identifiers.OnOneLine(Text(reply)));
                break;
            case ReplyKind.Invalid when call.IsGivenUp:
                KeepTrying(call);
                break;
            case ReplyKind.Invalid:
                OnAttemptFailed(call, $"The effect's reply was rejected. {Text(reply)}");
                break;
            default:
                // The result may or may not be in the log. Proposing it again is safe, because only the first one counts.
                ScheduleRetry(call);
                break;
        }
    }

    private static string Text(in Reply reply) => System.Text.Encoding.UTF8.GetString(reply.Payload.Span);

    /// <summary>The execution state of one effect.</summary>
    private sealed class EffectExecution(PendingEffect pending, Backoff backoff)
    {
        public PendingEffect Pending => pending;

        public Backoff Backoff => backoff;

        /// <summary>The effect's message, once it is deserialized.</summary>
        public object? Message { get; set; }

        public int Attempts { get; set; }

        /// <summary>The attempt in progress.</summary>
        public IActorRef? Worker { get; set; }

        /// <summary>The serialized result to propose.</summary>
        public byte[]? Answer { get; set; }

        /// <summary>The request id of the last proposal.</summary>
        public long Proposal { get; set; }

        public bool IsGivenUp { get; set; }

        /// <summary>True once it is retried although its attempts are used up.</summary>
        public bool IsOverdue { get; set; }
    }

    private enum Signal
    {
        CheckLease,
    }

    private sealed record RetryEffect(WorkId EffectId) : ILocalMessage;
}
