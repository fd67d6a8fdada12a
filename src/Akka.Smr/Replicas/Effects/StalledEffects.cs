using Akka.Smr.Calls;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>Follows the effects of a leader that degrade its health, and lists its failing calls for an operator.</summary>
internal sealed class StalledEffects(GroupSettings settings, FailingCalls failing)
{
    // A call that holds back others is named sooner than after effects.max-attempts, but not for a passing fault.
    private const int AttemptsOfBlockingCall = 3;

    // The calls that hold back others, or that have used up their attempts.
    private readonly SortedDictionary<WorkId, FailingCall> _calls = [];
    private int _overdue;
    private (int Count, Type? Last) _unhandled;
    private (int Overdue, Type? Delayed, Type? Unhandled, WorkId? Call, int Calls) _reported;

    /// <summary>Is called when an effect has entered the backlog.</summary>
    public void OnAdded(EffectExecution effect)
    {
        if (effect.Policy!.IsUnhandled)
            _unhandled = (_unhandled.Count + 1, effect.Policy.Type);
        if (effect.Place!.InSequence?.Previous?.Value.Effect is { } predecessor)
            Review(predecessor);
    }

    public void OnFailed(EffectExecution effect, string reason, DateTimeOffset now)
    {
        if (effect.Call is not { } pair)
            return;
        var command = ((effect.Message as IEffectEnvelope)?.Message ?? effect.Message) is AggregateCall call
            ? call.Command.GetType().Name
            : "unreadable command";
        effect.Failure = new FailingCall(effect.Pending.Id, pair, command, effect.Attempts, reason, now);
        failing.Put(settings.Name, effect.Failure);
        Review(effect);
    }

    /// <summary>Is called when an effect is retried although its attempts are used up.</summary>
    public void OnOverdue(EffectExecution effect)
    {
        if (effect.IsOverdue || effect.Call is not null)
            return;
        effect.IsOverdue = true;
        _overdue++;
    }

    public void OnRemoved(EffectExecution effect)
    {
        if (effect.IsOverdue)
            _overdue--;
        if (effect.Policy is { IsUnhandled: true })
            _unhandled.Count--;
        if (effect.Failure is null)
            return;
        _calls.Remove(effect.Pending.Id);
        failing.Remove(settings.Name, effect.Pending.Id);
    }

    /// <summary>Returns the report for the replica; null if nothing has changed since the last one.</summary>
    /// <param name="delayed">See <see cref="EffectBacklog.FindDelayed"/>.</param>
    public EffectsOverdue? TakeReport(EffectExecution? delayed)
    {
        var oldest = _calls.Count > 0 ? _calls.Values.First() : null;
        var current = (_overdue, delayed?.Policy!.Type, _unhandled.Count > 0 ? _unhandled.Last : null, oldest?.Effect, _calls.Count);
        if (current == _reported)
            return null;
        _reported = current;
        return new EffectsOverdue(_overdue)
        {
            Delayed = _reported.Delayed,
            Unhandled = _reported.Unhandled,
            Calls = oldest is null ? null : Describe(oldest),
        };
    }

    private void Review(EffectExecution effect)
    {
        if (effect.Failure is not { } failure)
            return;
        var isBlocking = effect.Place!.InSequence?.Next is not null && failure.Attempts >= AttemptsOfBlockingCall;
        if (isBlocking || failure.Attempts >= effect.Policy!.Options.MaxAttempts)
            _calls[failure.Effect] = failure;
        else
            _calls.Remove(failure.Effect);
    }

    private string Describe(FailingCall call)
    {
        var from = settings.IsShard ? $" from \"{Identifiers.OnOneLine(call.Pair.Caller)}\"" : "";
        var others = _calls.Count > 1 ? $" Other such calls: {_calls.Count - 1}." : "";
        var discard = settings.IsShard
            ? $"smr region discard-work {settings.Region} --aggregate ID --name {call.Name}"
            : $"smr work discard-call {settings.Name} {call.Name}";
        return $"The call of {call.CommandType}{from} to \"{Identifiers.OnOneLine(call.Pair.Target)}\" in the region "
            + $"\"{Identifiers.OnOneLine(call.Pair.Region)}\" keeps failing, and holds back its caller's later calls to that aggregate."
            + $"{others} The log has the failures. Remove their cause, or give up the call with: {discard}";
    }
}
