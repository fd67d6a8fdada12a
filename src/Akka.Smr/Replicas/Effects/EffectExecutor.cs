using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Effects;

/// <summary>
/// Executes a group's effects while this node's replica is the leader. Each effect is retried until its result is in the log. Running out
/// of attempts also produces a result. The executor is separate from the replica actor, so that a user's actor that is slow to stop cannot
/// block the replica.
/// </summary>
internal sealed class EffectExecutor : UntypedActor
{
    private readonly GroupSettings _settings;
    private readonly Props _worker;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ActorTimers _timers = new(Context);
    private readonly RandomSource _chance;
    private readonly SortedDictionary<WorkId, PendingCall> _calls = [];

    // Effects by the request id under which their result was proposed.
    private readonly Dictionary<long, PendingCall> _proposed = [];
    private IActorRef _replica = ActorRefs.Nobody;
    private string _group = "";
    private long _lastProposal;
    private int _running;

    public EffectExecutor(GroupSettings settings, Props worker)
    {
        _settings = settings;
        _worker = worker;
        _chance = RandomSource.For(Context.System, $"calls of {settings.Name}");
    }

    private int MostAnswerBytes => _settings.Raft.MaxCommandBytes - EffectResult.HeaderBytes;

    public static Props Props(GroupSettings settings, Props worker) => Actor.Props.Create(() => new EffectExecutor(settings, worker));

    protected override bool AroundReceive(Receive receive, object message) => !_timers.Admit(ref message) || base.AroundReceive(receive, message);

    protected override void PostStop() => _timers.CancelAll();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case StartEffects all:
                LetGo();
                _replica = Sender;
                _group = all.Group;
                Add(all.Calls);
                break;
            case CallsChanged changed when Sender.Equals(_replica):
                Add(changed.Opened);
                foreach (var call in changed.Closed)
                    Remove(call);
                break;
            case StopEffects:
                LetGo();
                break;
            case AttemptAnswered answered when IsOfAttempt(answered.Call, answered.Number) is { } call:
                Ended(call);
                Answered(call, answered.Answer);
                break;
            case AttemptFailed failed when IsOfAttempt(failed.Call, failed.Number) is { } call:
                Ended(call);
                Failed(call, failed.Reason);
                break;
            case ReplyBatch batch:
                foreach (var reply in batch.Replies)
                    Proposed(reply);
                break;
            case TryAgain again when _calls.TryGetValue(again.Call, out var call):
                call.IsResting = false;
                if (call.Answer is { } answer)
                    Propose(call, answer);
                break;
        }

        Begin();
    }

    private void Add(IReadOnlyList<PendingEffect> calls)
    {
        foreach (var call in calls)
            _calls.TryAdd(call.Origin, new PendingCall(call, new Backoff(_settings.Effects.RetryInterval, _settings.Effects.MaxRetryInterval, _chance.Next)));
    }

    private void Remove(WorkId origin)
    {
        if (!_calls.Remove(origin, out var call))
            return;
        _timers.Cancel(origin);
        _proposed.Remove(call.Proposal);
        if (call.Worker is { } worker)
            Context.Stop(worker);
        Ended(call);
    }

    /// <summary>Drops all effects when leadership is lost. Work that has already started may continue, but its reply is ignored.</summary>
    private void LetGo()
    {
        foreach (var origin in _calls.Keys.ToArray())
            Remove(origin);
        _replica = ActorRefs.Nobody;
    }

    /// <summary>Starts the effects that are ready, oldest first, up to the concurrency limit.</summary>
    private void Begin()
    {
        if (_running >= _settings.Effects.MaxConcurrent)
            return;
        foreach (var call in _calls.Values)
        {
            if (call.Worker is not null || call.IsResting || call.Answer is not null)
                continue;
            Begin(call);
            if (_running >= _settings.Effects.MaxConcurrent)
                return;
        }
    }

    private void Begin(PendingCall call)
    {
        call.Attempts++;
        try
        {
            call.Message ??= UserPayload.Decode(Context.System.Serialization, call.Open.Message);
        }
        catch (Exception unreadable)
        {
            Failed(call, $"The effect's message cannot be deserialized on this node: {unreadable.Message}");
            return;
        }

        _running++;
        var toDo = new EffectCall(call.Message!, IdempotencyKeys.Of(_group, call.Open.Origin), call.Attempts);
        call.Worker = Context.ActorBeside(EffectAttempt.Props(_worker, toDo, call.Open.Origin, _settings.Effects.AttemptTimeout));
    }

    private void Ended(PendingCall call)
    {
        if (call.Worker is null)
            return;
        call.Worker = null;
        _running--;
    }

    private PendingCall? IsOfAttempt(WorkId origin, int number) =>
        _calls.TryGetValue(origin, out var call) && call.Attempts == number && Sender.Equals(call.Worker) ? call : null;

    private void Answered(PendingCall call, object answer)
    {
        byte[] command;
        try
        {
            command = Encode(answer);
        }
        catch (Exception unfit)
        {
            Failed(call, $"The effect's reply, {TypeOf(answer)}, can't be serialized: {unfit.Message}");
            return;
        }

        if (command.Length > MostAnswerBytes)
            Failed(call, $"The effect's reply, {TypeOf(answer)}, has {command.Length} bytes, but the limit is {MostAnswerBytes}; see max-command-bytes.");
        else
            Propose(call, command);
    }

    private static Type TypeOf(object answer) => ((answer as ICommandEnvelope)?.Message ?? answer).GetType();

    private static byte[] Encode(object? message) => UserPayload.Encode(Context.System.Serialization, message, PayloadUse.Request, PayloadFormatVersion.Second);

    private void Failed(PendingCall call, string reason)
    {
        var isLast = call.Attempts >= _settings.Effects.MaxAttempts;
        _log.Warning(
            "Group {0}: attempt {1} of effect {2} has failed{3}: {4}",
            _settings.Name, call.Attempts, call.Open.Origin, isLast ? ", and the effect is given up" : "", reason);
        if (isLast)
        {
            GiveUp(call, reason);
            return;
        }

        call.Answer = null;
        Rest(call);
    }

    private void GiveUp(PendingCall call, string reason)
    {
        call.IsGivenUp = true;
        Propose(call, AsAnyCommand(new EffectGivenUp(call.Message!, reason)) ?? GivenUpCodec.Write(reason, MostAnswerBytes));
    }

    /// <summary>
    /// Serializes the failure as an ordinary command, which all versions can read, so that it need not wait for an upgrade. The effect's
    /// message is embedded as JSON regardless of its serializer. Returns null if the result is too large or does not round-trip.
    /// </summary>
    private byte[]? AsAnyCommand(EffectGivenUp givenUp)
    {
        try
        {
            var command = Encode(givenUp);
            return command.Length <= MostAnswerBytes && UserPayload.Decode(Context.System.Serialization, command) is EffectGivenUp read
                && Encode(read.Message).AsSpan().SequenceEqual(Encode(givenUp.Message)) ? command : null;
        }
        catch (Exception)
        {
            return null;
        }
    }

    private void Rest(PendingCall call)
    {
        call.IsResting = true;
        _timers.StartSingleTimer(call.Open.Origin, new TryAgain(call.Open.Origin), call.Backoff.Next());
    }

    private void Propose(PendingCall call, byte[] answer)
    {
        (call.Answer, call.Proposal) = (answer, ++_lastProposal);
        _proposed.Add(call.Proposal, call);
        _replica.Tell(new CommandBatch([new Request(call.Proposal, EntryKind.EffectAnswer, EffectResult.Encode(call.Open.Origin, answer))]), Self);
    }

    /// <summary>
    /// Handles the replica's reply to a proposed result. A result that reached the log is also reported by <see cref="CallsChanged"/>.
    /// </summary>
    private void Proposed(in Reply reply)
    {
        if (!_proposed.Remove(reply.Id, out var call))
            return;
        switch (reply.Kind)
        {
            case ReplyKind.Done or ReplyKind.ReplyTooLarge:
                break;
            case ReplyKind.Failed:
                _log.Warning("Group {0}: the state machine has refused the result of effect {1}: {2}", _settings.Name, call.Open.Origin, Text(reply));
                break;
            case ReplyKind.Invalid when !call.IsGivenUp:
                Failed(call, $"The effect's reply was rejected. {Text(reply)}");
                break;
            default:
                // The result may or may not be in the log. Proposing it again is safe, because only the first one counts. A final failure
                // is proposed again until all members can read it.
                Rest(call);
                break;
        }
    }

    private static string Text(in Reply reply) => System.Text.Encoding.UTF8.GetString(reply.Payload.Span);

    /// <summary>The execution state of one effect.</summary>
    private sealed class PendingCall(PendingEffect open, Backoff backoff)
    {
        public PendingEffect Open => open;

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

        public bool IsResting { get; set; }

        public bool IsGivenUp { get; set; }
    }

    private sealed record TryAgain(WorkId Call) : ILocalMessage;
}
