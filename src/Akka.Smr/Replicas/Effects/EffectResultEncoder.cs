using System.Diagnostics.CodeAnalysis;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Effects;

/// <summary>Serializes the command that ends an effect: its worker's reply, or <see cref="EffectGivenUp"/>.</summary>
internal sealed class EffectResultEncoder(Akka.Serialization.Serialization serialization, GroupSettings settings)
{
    // In UTF-8, this fits in the bytes that a call leaves free for its answer.
    private const int ShortRefusalLength = 48;

    private int MaxBytes => settings.Raft.MaxCommandBytes - EffectResult.HeaderBytes;

    /// <summary>Serializes the reply to an effect, or gives the reason why it cannot enter the log.</summary>
    public bool TryEncodeReply(object effect, object reply, out byte[] command, [NotNullWhen(false)] out string? error)
    {
        var caused = reply as CausedReply;
        reply = caused?.Reply ?? reply;
        try
        {
            var guard = LossGuard.ForReplies(settings.LossyState == LossyStateHandling.Warn);
            var result = (effect as IEffectEnvelope)?.Wrap(reply, caused?.Cause) ?? reply;
            command = UserPayload.Encode(serialization, result, RulesFor.EffectResult(guard));
        }
        catch (Exception exception)
        {
            command = [];
            error = $"The effect's reply, {reply.GetType()}, can't be serialized: {exception.Message}";
            return false;
        }

        error = command.Length > MaxBytes && !UserPayload.IsExempt(command, settings)
            ? $"The effect's reply, {reply.GetType()}, has {command.Length} bytes, but the limit is {MaxBytes}; see max-command-bytes."
            : null;

        // Another attempt would get the same reply, until its key expires and the command runs again.
        if (error is not null && reply is CommandAnswered answer && Shorten(answer, error) is { } shorter)
            return TryEncodeReply(effect, caused is null ? shorter : caused with { Reply = shorter }, out command, out error);
        return error is null;
    }

    public byte[] EncodeGivenUp(object effect, string reason) =>
        TryEncodeAsCommand(new EffectGivenUp(effect, reason)) ?? GivenUpCodec.Write(reason, MaxBytes);

    /// <summary>Serializes a message without the checks of a user's reply.</summary>
    public byte[] Encode(object? message) => UserPayload.Encode(serialization, message, RulesFor.Message());

    /// <summary>Returns the same outcome with less data; null if nothing can be left out.</summary>
    private static CommandAnswered? Shorten(CommandAnswered answer, string reason) => answer switch
    {
        { Content: not null } => answer.WithoutContent(reason),
        { Refusal: { Length: > ShortRefusalLength } refusal } => answer with { Refusal = refusal[..ShortRefusalLength] },
        _ => null,
    };

    /// <summary>
    /// Serializes the failure as an ordinary command, which all versions can read, so that it need not wait for an upgrade. The effect's
    /// message is embedded as JSON regardless of its serializer. Returns null if the result is too large or does not round-trip.
    /// </summary>
    private byte[]? TryEncodeAsCommand(EffectGivenUp givenUp)
    {
        try
        {
            var command = Encode(givenUp);
            return command.Length <= MaxBytes && UserPayload.Decode(serialization, command) is EffectGivenUp read
                && Encode(read.Message).AsSpan().SequenceEqual(Encode(givenUp.Message)) ? command : null;
        }
        catch (Exception)
        {
            return null;
        }
    }
}
