using Akka.Serialization;
using Akka.Smr.Fidelity;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;
using Newtonsoft.Json.Converters;

namespace Akka.Smr.Values.Losses;

/// <summary>
/// Throws a <see cref="LossyStateException"/> when a message is serialized whose content would change. As the
/// <see cref="PayloadRules.Check"/> it also covers the payloads in envelopes, such as the steps of a transaction. A bound serializer is not
/// checked: a client may have one that only writes, and it may omit members on purpose.
/// </summary>
/// <param name="rule">The differences that count.</param>
/// <param name="onPrivateLoss">Receives a difference that is harmless or tolerated. Null logs it.</param>
internal sealed class LossGuard(ComparisonRule rule, Action<StateLoss>? onPrivateLoss = null) : IPayloadCheck
{
    private const string HowToTolerate = "To send it without this content, set lossy-state = warn.";

    private static readonly LossGuard Strict = new(ComparisonRule.Output);
    private static readonly LossGuard Tolerant = new(ComparisonRule.Output) { IsTolerant = true };

    /// <summary>The guard for imported events and states, which must keep their private content too.</summary>
    public static LossGuard Imports { get; } = new(ComparisonRule.State, static loss => throw new LossyStateException(loss));

    /// <summary>True to report a loss of private content, instead of refusing it.</summary>
    public bool IsTolerant { get; init; }

    /// <summary>Returns the guard for the replies of handlers and effects.</summary>
    public static LossGuard ForReplies(bool isTolerant) => isTolerant ? Tolerant : Strict;

    /// <inheritdoc />
    public void Verify(Akka.Serialization.Serialization serialization, object message, ReadOnlyMemory<byte> payload)
    {
        var model = TypeModel.Of(message.GetType());

        // The recipient of a request may run an earlier version.
        if (rule == ComparisonRule.Request && UserPayload.HasAllMembers(payload.Span) && UnpairedSurrogates.AreIn(payload.Span))
        {
            payload = UnpairedSurrogates.Replace(payload.Span);
            if (message is string && FindLoss(serialization, message, model, payload) is { } replaced)
                throw new LossyStateException(replaced);
        }

        if (model.PlainData.IsOwn || PayloadSerializers.For(serialization, message) is not NewtonSoftJsonSerializer json
            || json.GetType() != typeof(NewtonSoftJsonSerializer) || (IsOrdinary(json, payload.Span) && model.PlainData.Covers(message))
            || FindLoss(serialization, message, model, payload) is not { } loss)
        {
            return;
        }

        if (!loss.IsPrivate)
            throw new LossyStateException(UserPayload.IsAkkaJson(payload.Span) ? WithUpgradeAdvice(loss) : loss);
        var matters = loss.ChangesBehavior || (loss.IsOfPrivateField && KeepsPrivateFields(PayloadSession.Rules));
        if (matters && !IsTolerant && UserPayload.HasAllMembers(payload.Span))
            throw new LossyStateException(loss with { Remedy = $"{loss.Remedy} {HowToTolerate}" });
        if (onPrivateLoss is not null)
            onPrivateLoss(loss);
        else
            UserJson.Of(serialization).UnknownMembers.WarnOnce(
                model.Type, loss.Member, $"{loss.Description} The reply lacks this content. {loss.Remedy}");
    }

    /// <summary>A reply may be a state with caches. Logged commands of earlier levels have succeeded in spite of such a loss.</summary>
    private static bool KeepsPrivateFields(in PayloadRules rules) =>
        rules.Use == PayloadUse.Request && (rules.IsLocal || rules.Has(Feature.WholeRequests));

    private static StateLoss WithUpgradeAdvice(StateLoss loss) => loss with
    {
        Remedy = $"A node of an older version requires Akka.NET's own JSON, which stores less, so upgrade all nodes first. {loss.Remedy}",
    };

    /// <summary>Returns false if even <see cref="PlainData"/> may have changed. UTF-8 replaces an unpaired surrogate with U+FFFD.</summary>
    private static bool IsOrdinary(NewtonSoftJsonSerializer json, ReadOnlySpan<byte> payload)
    {
        var converters = json.Settings.Converters;
        for (var i = 0; i < converters.Count; i++)
        {
            var source = converters[i].GetType().Assembly;
            if (source != typeof(NewtonSoftJsonSerializer).Assembly && converters[i] is not DiscriminatedUnionConverter)
                return false;
        }

        return !UserPayload.IsAkkaJson(payload) && payload.IndexOf("\uFFFD"u8) < 0;
    }

    private StateLoss? FindLoss(
        Akka.Serialization.Serialization serialization, object message, TypeModel model, ReadOnlyMemory<byte> payload)
    {
        var written = PayloadSession.Rules;
        using var rules = PayloadSession.Enter(
            RulesFor.ReadingBack(written.Use == PayloadUse.Reply && (written.IsLocal || written.Has(Feature.OwnersComparers))));
        try
        {
            // A binder may replace a type on purpose.
            var read = UserPayload.Decode(serialization, payload);
            return read is null || read.GetType() == model.Type || model.Kind == TypeKind.Collection
                ? StateComparison.Find(message, read, rule)
                : null;
        }
        catch (Exception thrown) when (!NonDeterministicFailure.IsResourceExhaustion(thrown))
        {
            // The recipient reports any other message that it cannot read.
            return written is { Use: PayloadUse.Reply, PrecedesDomainValues: false } && UserPayload.HasAllMembers(payload.Span)
                ? FindUnreadable(serialization, model.Type, payload, written)
                : null;
        }
    }

    /// <summary>Reads a reply as its caller does, with conversions. A binder may name types that only the caller has.</summary>
    private static StateLoss? FindUnreadable(
        Akka.Serialization.Serialization serialization, Type type, ReadOnlyMemory<byte> reply, PayloadRules written)
    {
        using var rules = PayloadSession.Enter(written);
        try
        {
            if (UserJson.Of(serialization).BoundNameOf(type) is null)
                UserPayload.Decode(serialization, reply);
            return null;
        }
        catch (Exception thrown) when (!NonDeterministicFailure.InHandler(thrown))
        {
            return new StateLoss(
                $"The reply {KnownTypes.NameOf(type)} cannot be deserialized: {thrown.Message}",
                $"Reply with records, lists and dictionaries. {ConverterAdvice.Text}", IsPrivate: false);
        }
    }
}
