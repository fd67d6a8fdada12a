using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;

namespace Akka.Smr.StateMachines.Scheduling;

/// <content>Timers and calls as the bytes in which they are kept, and in which they go from one group's agenda to another's.</content>
internal sealed partial class ScheduledWork
{
    /// <summary>All timers, the first that is due first.</summary>
    public IReadOnlyCollection<PendingTimer> Timers => _timers.ByDue;

    /// <summary>The calls that are not answered, the oldest first.</summary>
    public IReadOnlyCollection<PendingEffect> Calls => _calls.Values;

    /// <summary>Starts a timer, in a command that is run for the first time.</summary>
    public void AddTimer(string key, ReadOnlyMemory<byte> command, long delayTicks, long intervalTicks)
    {
        var due = delayTicks > long.MaxValue - _nowTicks ? long.MaxValue : _nowTicks + delayTicks;
        var timer = new PendingTimer(key, due, intervalTicks, NextOrigin(), command);
        _timerChanges.Add((_timers.Put(timer), timer));
    }

    /// <summary>Closes the call that is answered. Returns the command that is to be run for it; null if there is no such call.</summary>
    public ReadOnlyMemory<byte>? TakeAnswer(in EffectResult answer)
    {
        var asked = _calls.GetValueOrDefault(answer.Call)?.Message ?? default;
        return Close(answer.Call) ? GivenUpCodec.Complete(answer.Command, asked) : default(ReadOnlyMemory<byte>?);
    }

    /// <summary>Asks for a call, in a command that is run for the first time.</summary>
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
