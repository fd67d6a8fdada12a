using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Clients;
using Akka.Smr.Model.Keys;
using Akka.Smr.Protocol.Keys;

namespace Akka.Smr.Aggregates.Regions.Keys;

/// <summary>A command with an idempotency key, or the lookup of a key. It turns the shard's reply into the caller's result.</summary>
internal sealed class KeyedCall(ActorSystem system, UInt128 key, KeyIssuer issuer, bool isLookup, RequestCompletion caller)
    : RequestCompletion
{
    // True once the home of the transaction that has the key was asked.
    private bool _hasAskedHome;

    /// <summary>True if the caller converts the shard's reply itself, because it needs the version.</summary>
    private bool IsTyped { get; init; }

    /// <summary>Prepares an extracted message that has a key, and leaves any other as it is. Returns null, or else its rejection.</summary>
    public static SmrResult<object?>? Prepare(ActorSystem system, string region, ref object message, ref RequestCompletion? caller)
    {
        var (text, reader, target) = message switch
        {
            SmrKeyedCommand { Message: AggregateMessage command } keyed => (keyed.Key, keyed.Reader, command),
            AggregateMessage { Message: SmrKeyLookup lookup } query => (lookup.Key, lookup.Reader, query),
            _ => ("", null, (AggregateMessage?)null),
        };
        if (target is null)
            return null;
        if (KeyText.Problem(text) is { } problem)
            return Results.Rejected(SmrRejection.InvalidKey, problem);

        var (id, isLookup) = (RequestKey.IdOf(region, target.Id, text), message is AggregateMessage);
        var issuer = IssuedKeys.IssuerOf(system, text, reader);
        try
        {
            message = isLookup ? Find(target.Id, id, issuer) : target with
            {
                Key = new RequestKey(id, ProxyApi.FingerprintOf(system.Serialization, target.Message))
                {
                    Owner = target.Id,
                    Issuer = issuer,
                    SessionHash = KeyText.HashAsSession(SessionNames.Of(target.Id, text)),
                    Subjects = [RequestKey.SubjectOf(region, target.Id)],
                },
            };
        }
        catch (Exception thrown)
        {
            return Results.Rejected(SmrRejection.NotSerializable, $"{target.Message.GetType()} can't be serialized: {thrown.Message}");
        }

        caller = caller is null ? null : new KeyedCall(system, id, issuer, isLookup, caller) { IsTyped = target.Call is not null };
        return null;
    }

    /// <summary>Looks up a key of an aggregate, and answers with its <see cref="SmrKeyOutcome"/>.</summary>
    public static void LookUp(ActorSystem system, AggregateAddress owner, string key, RequestCompletion caller)
    {
        if (KeyText.Problem(key) is { } problem)
        {
            caller.Answer(Results.Rejected(SmrRejection.InvalidKey, problem));
            return;
        }

        var issuer = IssuedKeys.IssuerOf(system, key, EventDelivery.Of(key)?.Reader);
        new KeyedCall(system, RequestKey.IdOf(owner.Region, owner.Id, key), issuer, isLookup: true, caller).Ask(owner);
    }

    public override void Answer(in SmrResult<object?> result)
    {
        var reply = result.Value as TransactionReply;
        if (reply is { Verdict: KeyVerdict.Elsewhere, Tickets: [var home] } && !_hasAskedHome)
        {
            _hasAskedHome = true;
            Ask(home.Aggregate);
        }
        else if (isLookup)
        {
            caller.Answer(OutcomeIn(result) is { } outcome ? new SmrResult<object?> { Value = outcome } : Explain(result));
        }
        else if (reply?.Verdict == KeyVerdict.WasSession)
        {
            caller.Answer(Results.KeyReused(SmrKeyOutcome.NotFound));
        }
        else if (_hasAskedHome || reply?.Verdict == KeyVerdict.Mismatch)
        {
            caller.Answer(TransactionResults.KeyReused(OutcomeIn(result) ?? SmrKeyOutcome.NotFound, "The idempotency key"));
        }
        else
        {
            caller.Answer(
                reply is null ? Explain(result) : IsTyped ? result : ResultOf(reply) with { Index = result.Index, Term = result.Term });
        }
    }

    private static SmrQuery Find(string aggregate, UInt128 key, KeyIssuer issuer) =>
        new(new FindKey(aggregate, key) { Reader = issuer.Reader }, ReadConsistency.Linearizable);

    private SmrResult<object?> Explain(in SmrResult<object?> result) => result switch
    {
        // A handler's refusal is a reply. This failure is not stored under the key, so a retry may still succeed.
        { Outcome: SmrOutcome.Failed } => Results.Rejected(SmrRejection.Unavailable, result.Detail ?? ""),
        { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotHandled } when isLookup => Results.Rejected(
            SmrRejection.NotYetHandled, FeatureLevels.DescribeOutdated("a member of the shard")),
        _ => TransactionResults.WithoutAssumedOutcome(result, hasKey: true),
    };

    private void Ask(AggregateAddress aggregate)
    {
        if (RegionExtension.Of(system).Find(aggregate.Region) is { } running)
            running.Region.Tell(new RouteUnordered(Slices.Of(aggregate.Id), Find(aggregate.Id, key, issuer), this), ActorRefs.NoSender);
        else
            Answer(Results.Rejected(SmrRejection.Unavailable, RegionExtension.NotStarted(aggregate.Region)));
    }

    private SmrKeyOutcome? OutcomeIn(in SmrResult<object?> result) => result switch
    {
        { Value: TransactionReply reply } => reply.IsFinal ? SmrKeyOutcome.Of(ResultOf(reply)) : SmrKeyOutcome.NotFound,

        // Only an outcome that is done can be too large for a reply.
        { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.UnreadableReply } => SmrKeyOutcome.Of(result),
        _ => null,
    };

    /// <summary>Converts a reply. That of a transaction has a stamp, and its value is the <see cref="TransactionResult"/>.</summary>
    private SmrResult<object?> ResultOf(TransactionReply reply)
    {
        var steps = TransactionResults.Of(reply, reply.Results.Count, system.Serialization);
        return steps.IsDone
            ? new() { Value = reply.Stamp == 0 ? steps.Replies[0] : steps with { Id = TransactionRequest.IdOf(key) } }
            : TransactionResults.AsSingle(steps);
    }
}
