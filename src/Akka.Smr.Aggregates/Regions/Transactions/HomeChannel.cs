using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// Sends the messages that decide a transaction to its home, so that all calls with one key or sequence number get one outcome.
/// </summary>
/// <remarks>
/// The home stores the outcome under the key. Other steps may have another home, so the key is first claimed for this home at its owner,
/// or in the same entry if one shard has both. A sequence number's owner is its session's name, in each region of the transaction.
/// <para>
/// Version 1.1.0 records a transaction in a client session of its own. That way is still used if the session exists, or if a shard cannot
/// store keys. Every call then uses that session's numbers from 1 upwards, and goes on only after a recorded reply that is not final.
/// </para>
/// </remarks>
internal sealed class HomeChannel(ITransactionHost host, TransactionRequest request, AggregateAddress home)
{
    private const int MaxRepeatedClaims = 3;

    private readonly long _shape = request.Shape();
    private readonly Queue<AggregateAddress> _unclaimed = new();
    private RequestKey? _key = request.KeyAt(home);
    private long _number = 1;
    private int _repeatedClaims;

    /// <summary>True if the outcome is stored under a key, and not in a client session.</summary>
    public bool UsesKey => _key is not null;

    /// <summary>Makes the claims that the home's shard cannot make.</summary>
    /// <param name="proceed">Called if the transaction may run.</param>
    /// <param name="end">Otherwise receives the reason.</param>
    public void Open(Action proceed, Action<SmrResult<object?>> end)
    {
        foreach (var owner in request.Owners())
        {
            if (owner == home || (owner.Region == home.Region && host.ShardOf(owner) is > 0 and var shard && shard == host.ShardOf(home)))
                _key = _key! with { Owner = owner.Id };
            else
                _unclaimed.Enqueue(owner);
        }

        Claim(proceed, end);
    }

    /// <summary>Sends a <see cref="CommitSteps"/> or a <see cref="RecordOutcome"/>, and calls back exactly once.</summary>
    public void Send(TransactionMessage message, Action<SmrResult<object?>> onResult)
    {
        var session = _key is null && request.Session is { } name
            ? (RequestKey.NameOf(name, request.Sequence), _number++)
            : default((string, long)?);
        var content = session is null ? null : request.Key?.Fingerprint;
        host.Send(home.Region, message with { Key = _key, Fingerprint = _shape, Content = content }, session, result =>
        {
            var reply = result.Value as TransactionReply;
            if (reply?.Verdict == KeyVerdict.Unclaimed)
            {
                _unclaimed.Enqueue(home with { Id = _key!.Owner });
                _key = _key with { Owner = "" };
                Claim(() => Send(message, onResult), onResult);
            }
            else if (TryFallBack(result) || (session is not null && reply is { IsFinal: false } && reply.Attempt != message.Attempt))
            {
                Send(message, onResult);
            }
            else
            {
                Report(result, onResult);
            }
        });
    }

    // An outcome that is not final is not recorded, so this only reads the stored one.
    private static RecordOutcome ReadOutcome(AggregateAddress at, RequestKey? key) =>
        new(at.Id, TransactionReply.Of(KeyVerdict.None)) { Key = key };

    private void Claim(Action proceed, Action<SmrResult<object?>> end)
    {
        if (_key is not { } key || !_unclaimed.TryPeek(out var owner))
        {
            proceed();
            return;
        }

        host.Send(owner.Region, new ClaimKey(owner.Id, home) { Key = key }, session: null, result =>
        {
            if (result.Value is TransactionReply { Verdict: KeyVerdict.Claimed or KeyVerdict.ClaimedAgain, Tickets: [var claim] } reply)
            {
                if (owner.Region == home.Region)
                    _key = key with { ClaimedAt = claim.Stamp, WasClaimed = reply.Verdict == KeyVerdict.ClaimedAgain };
                _unclaimed.Dequeue();
                Claim(proceed, end);
            }
            else if (TryFallBack(result))
            {
                proceed();
            }
            else if (result.IsLastAttemptUnhandled && _repeatedClaims++ < MaxRepeatedClaims)
            {
                // A claim is idempotent. A new request gets a definite answer, as the caller's own retry would.
                Claim(proceed, end);
            }
            else if (result is { Outcome: SmrOutcome.Failed or SmrOutcome.Unknown, Unknown: not UnknownReason.UnreadableReply })
            {
                end(Results.Rejected(
                    SmrRejection.Unavailable,
                    $"The shard that keeps the keys of {owner} is not available, so this call has had no effect. Check that the shard has "
                    + "a majority, and send the transaction again."));
            }
            else
            {
                Report(result, end);
            }
        });
    }

    private bool TryFallBack(in SmrResult<object?> result)
    {
        var fallsBack = _key is { Number: > 0 } && result
            is { Value: TransactionReply { Verdict: KeyVerdict.InSession } }
            or { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotYetHandled };
        _key = fallsBack ? null : _key;
        return fallsBack;
    }

    private bool IsOfOtherRequest(TransactionReply recorded) =>
        recorded.Fingerprint != _shape || (recorded.Content is { } first && request.Key is { } key && !first.Matches(key.Fingerprint));

    private void Report(in SmrResult<object?> result, Action<SmrResult<object?>> onResult)
    {
        if (result.Value is TransactionReply { Verdict: KeyVerdict.Elsewhere, Tickets: [{ Aggregate: var first }] })
        {
            var read = ReadOutcome(first, request.Key);
            host.Send(first.Region, read, session: null, answer => onResult(Mismatch(answer.Value as TransactionReply)));
        }
        else if (result.Value is TransactionReply { IsFinal: true, Fingerprint: not 0 } recorded && IsOfOtherRequest(recorded))
        {
            onResult(Mismatch(recorded));
        }
        else
        {
            onResult(TransactionResults.WithoutAssumedOutcome(result, UsesKey));
        }

        static SmrResult<object?> Mismatch(TransactionReply? first) => new()
        {
            Value = first is { IsFinal: true } ? first with { Verdict = KeyVerdict.Mismatch } : TransactionReply.Of(KeyVerdict.Mismatch),
        };
    }
}
