using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.StateMachines.Scheduling;

/// <content>Timers and effects in the serialized form in which they are stored and moved between groups.</content>
internal sealed partial class ScheduledWork
{
    /// <summary>Receives the reports about timer messages, effects and events that lose content; null if they are not checked.</summary>
    public LossPolicy? Losses { get; set; }

    /// <summary>Selects the messages that are checked for loss.</summary>
    public MessageCheck Sample { get; set; } = new();

    /// <summary>All timers, ordered by due time.</summary>
    public IReadOnlyCollection<PendingTimer> Timers => _timers.ByDue;

    /// <summary>The effects without a result, oldest first.</summary>
    public IReadOnlyCollection<PendingEffect> Effects => _effects.Values;

    /// <summary>Returns <see cref="Changes"/> with the user's objects in their <see cref="ComparisonForm"/>.</summary>
    public ReadOnlySpan<byte> ComparedChanges() =>
        Changes.Span.Contains(ComparisonForm.UnsetMark) ? CopyChanges().With(ComparisonForm.Of) : Changes.Span;

    /// <summary>Starts a timer. Call it only during a command's first execution, not during a replay.</summary>
    public void AddTimer(string key, ReadOnlyMemory<byte> command, long delayTicks, long intervalTicks)
    {
        var due = delayTicks > long.MaxValue - _nowTicks ? long.MaxValue : _nowTicks + delayTicks;
        var timer = new PendingTimer(key, due, intervalTicks, NextId(), command);
        _timerChanges.Add((_timers.Put(timer), timer));
    }

    /// <summary>Removes the effect that has a result. Returns the command to run for it, or null if the effect is not pending.</summary>
    public ReadOnlyMemory<byte>? CompleteEffect(in EffectResult result)
    {
        var effectMessage = _effects.GetValueOrDefault(result.EffectId)?.Message ?? default;
        return Close(result.EffectId) ? GivenUpCodec.Complete(result.Command, effectMessage) : default(ReadOnlyMemory<byte>?);
    }

    /// <summary>Adds an effect. Call it only during a command's first execution, not during a replay.</summary>
    public void AddEffect(ReadOnlyMemory<byte> message)
    {
        var effect = new PendingEffect(NextId(), message);
        _effects.Add(effect.Id, effect);
        _addedEffects.Add(effect);
    }

    /// <summary>
    /// Serializes a timer message, effect or event. These are first read long after their command was acknowledged, so a checked command
    /// reads them back now, and throws if that fails.
    /// </summary>
    private byte[] Encode(object message, string purpose, bool isCommand = false)
    {
        var bytes = Serialize(message, purpose);
        if (_checker?.ReadBackError(bytes, isCommand) is not { } error)
        {
            // Only a report: release 1.0.0 accepts the same entry, and other replicas sample other messages.
            if (Losses is not null && Sample.IsDue(message) && MessageCheck.FindLoss(_serialization!, message, bytes) is { } loss)
                Losses.ReportMessage(loss, purpose);
            return bytes;
        }

        var type = ((message as ICommandEnvelope)?.Message ?? message).GetType();
        throw Unreadable(purpose, type, error);
    }

    private byte[] Serialize(object message, string purpose)
    {
        try
        {
            var guard = Losses?.GuardFor(purpose, _kind) ?? LossGuard.ForReplies(_kind.IsTolerant, isReplicated: true);
            using (new PayloadCheckScope(_kind.IsStrict ? guard : null))
                return UserPayload.Encode(_serialization!, message, PayloadUse.Request, _formatVersion, limitDepth: _checker is not null);
        }
        catch (LossyStateException lossy)
        {
            // The command of a timer or effect has no caller to see the error.
            Losses?.Report(lossy.Loss, $"The command that produced the {purpose} has failed.");
            throw;
        }
    }

    /// <summary>Keys and tags are stored as UTF-8. Earlier versions accept any text, so only a strict command fails.</summary>
    public void ThrowIfMalformed(string key, string kind = "timer key")
    {
        if (_kind.IsStrict && _phase == Phase.Command)
            Identifiers.ThrowIfMalformed(key, kind);
    }

    public static InvalidOperationException Unreadable(string purpose, Type type, string error) => new(
        $"The {purpose} {type} cannot be deserialized: {error.TrimEnd('.')}. Give the type a single public constructor, "
        + "mark one with [JsonConstructor], or bind a serializer that can read it.");
}
