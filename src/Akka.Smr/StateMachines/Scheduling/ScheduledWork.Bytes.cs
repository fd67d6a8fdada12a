using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;

namespace Akka.Smr.StateMachines.Scheduling;

/// <content>Timers and effects in the serialized form in which they are stored and moved between groups.</content>
internal sealed partial class ScheduledWork
{
    /// <summary>All timers, ordered by due time.</summary>
    public IReadOnlyCollection<PendingTimer> Timers => _timers.ByDue;

    /// <summary>The effects without a result, oldest first.</summary>
    public IReadOnlyCollection<PendingEffect> Calls => _calls.Values;

    /// <summary>Starts a timer. Call it only during a command's first execution, not during a replay.</summary>
    public void AddTimer(string key, ReadOnlyMemory<byte> command, long delayTicks, long intervalTicks)
    {
        var due = delayTicks > long.MaxValue - _nowTicks ? long.MaxValue : _nowTicks + delayTicks;
        var timer = new PendingTimer(key, due, intervalTicks, NextOrigin(), command);
        _timerChanges.Add((_timers.Put(timer), timer));
    }

    /// <summary>Removes the effect that has a result. Returns the command to run for it, or null if the effect is not pending.</summary>
    public ReadOnlyMemory<byte>? TakeAnswer(in EffectResult answer)
    {
        var asked = _calls.GetValueOrDefault(answer.Call)?.Message ?? default;
        return Close(answer.Call) ? GivenUpCodec.Complete(answer.Command, asked) : default(ReadOnlyMemory<byte>?);
    }

    /// <summary>Adds an effect. Call it only during a command's first execution, not during a replay.</summary>
    public void AddCall(ReadOnlyMemory<byte> message)
    {
        var call = new PendingEffect(NextOrigin(), message);
        _calls.Add(call.Origin, call);
        _callsAsked.Add(call);
    }

    /// <summary>
    /// Serializes a timer message, effect or event. These are first read long after their command was acknowledged, so a checked command
    /// reads them back now, and throws if that fails.
    /// </summary>
    private byte[] Encode(object message, string purpose, bool isCommand = false)
    {
        var bytes = UserPayload.Encode(_serialization!, message, PayloadUse.Request, _form, limitDepth: _checker is not null);
        if (_checker?.ReadBackError(bytes, isCommand) is not { } error)
            return bytes;
        var type = ((message as ICommandEnvelope)?.Message ?? message).GetType();
        throw new InvalidOperationException(
            $"The {purpose} {type} cannot be deserialized: {error.TrimEnd('.')}. Give the type a single public constructor, "
            + "mark one with [JsonConstructor], or bind a serializer that can read it.");
    }
}
