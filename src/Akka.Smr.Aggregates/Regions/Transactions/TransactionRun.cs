using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Protocol.Keys;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// Drives one call of a transaction. It prepares the aggregates in lock order, and then asks the home to run the remaining steps and
/// commit. It holds no state that the outcome depends on, so it may stop at any point: the shards then resolve their locks themselves.
/// </summary>
/// <param name="host">Sends the messages.</param>
/// <param name="request">The transaction.</param>
/// <param name="lockTimeout">The time to get all locks.</param>
/// <param name="requestTimeout">The time after which a request to a shard ends without a reply.</param>
/// <param name="answer">Receives the result, exactly once.</param>
internal sealed class TransactionRun(
    ITransactionHost host, TransactionRequest request, TimeSpan lockTimeout, TimeSpan requestTimeout, Action<TransactionResult> answer)
{
    // A lock outlasts the wait of its attempt by this much before its shard asks the home, so that an attempt without waits is not aborted.
    public static readonly TimeSpan ResolveGrace = TimeSpan.FromSeconds(1);

    private readonly List<(string Region, Participant Steps)> _parts = request.InLockOrder();
    private readonly TimeSpan _deadline = host.Now + lockTimeout;

    // The locks of the current attempt. They are those of the first aggregates in _parts.
    private List<HeldLock> _locks = [];
    private AttemptId _attempt;
    private string _id = "";

    // The position in _parts from which the steps are sent with the commit.
    private int _firstAtHome;

    /// <summary>True if any aggregate was locked, so that the transaction took more than one write.</summary>
    public bool HasLocked { get; private set; }

    /// <summary>True after the commit, until the locked aggregates have published their events.</summary>
    public bool IsPublishing { get; private set; }

    /// <summary>Runs when <see cref="IsPublishing"/> ends. That may never happen.</summary>
    public Action? OnPublished { get; set; }

    private AggregateAddress Home => AddressOf(_parts.Count - 1);

    private TimeSpan Remaining => _deadline > host.Now ? _deadline - host.Now : TimeSpan.Zero;

    // The shard must answer before the request times out.
    private TimeSpan Wait => TimeSpan.FromTicks(Math.Min(Remaining.Ticks, requestTimeout.Ticks * 3 / 4));

    private bool IsOverdue => host.Now > _deadline + requestTimeout;

    private HomeChannel Channel => field ??= new HomeChannel(host, request, Home);

    public void Start()
    {
        _attempt = host.NewAttempt();
        _id = request.Id ?? _attempt.ToHex();
        var shard = host.ShardOf(Home);
        _firstAtHome = _parts.Count - 1;
        while (_firstAtHome > 0 && shard > 0 && AddressOf(_firstAtHome - 1) is var other && other.Region == Home.Region
            && host.ShardOf(other) == shard)
            _firstAtHome--;
        Channel.Open(Continue, result => Answer(result.Value is TransactionReply reply ? ResultOf(reply) : TransactionResults.Of(result)));
    }

    private AggregateAddress AddressOf(int part) => new(_parts[part].Region, _parts[part].Steps.Id);

    private void Continue()
    {
        if (IsOverdue)
        {
            GiveUp(TransactionResults.Rejected(
                SmrRejection.Unavailable,
                $"The transaction has not committed within {(lockTimeout + requestTimeout).TotalSeconds:0.###} s, which is "
                + "transactions.lock-timeout plus group.request-timeout, and has had no effect. Send it again."));
        }
        else if (_locks.Count < _firstAtHome)
        {
            Prepare(_parts[_locks.Count].Region, _parts[_locks.Count].Steps);
        }
        else
        {
            Commit();
        }
    }

    private void Prepare(string region, Participant steps)
    {
        var prepare = new PrepareSteps([steps], Home, Remaining + ResolveGrace)
        {
            Attempt = _attempt,
            Stamp = host.LastStamp,
            Transaction = _id,
            Wait = Wait,
            Dependencies = region == Home.Region ? [] : [Dependency.OnRegion(Home.Region)],
        };
        host.Send(
            region, prepare, session: null, result => OnPrepared(new AggregateAddress(region, steps.Id), steps.Steps[0].Index, result));
    }

    private void OnPrepared(AggregateAddress aggregate, int step, in SmrResult<object?> result)
    {
        switch (result.Value as TransactionReply)
        {
            case { Status: ReplyStatus.Done } reply:
                HasLocked = true;
                _locks.Add(new HeldLock(new Ticket(aggregate, reply.Stamp), reply));
                Continue();
                break;
            case { Status: ReplyStatus.Separate }:
            case { Status: ReplyStatus.Locked } when Remaining > TimeSpan.Zero:
                Continue();
                break;
            case { } reply:
                GiveUp(ResultOf(reply), reply);
                break;
            case null when result.Outcome == SmrOutcome.Failed:
                var failed = TransactionResults.Of(result, step);
                GiveUp(failed, TransactionResults.AsRefusal(failed));
                break;
            default:
                if (result.Outcome == SmrOutcome.Unknown)
                    LockResolution.Release(host, _attempt, new Ticket(aggregate, Stamp: 0));
                GiveUp(TransactionResults.OfHarmless(result, step));
                break;
        }
    }

    private void Commit()
    {
        var changing = _locks.FindAll(static held => held.Reply.HasChanges);
        var commit = new CommitSteps([.. _parts.Skip(_firstAtHome).Select(static part => part.Steps)])
        {
            Attempt = _attempt,
            Stamp = host.LastStamp,
            Transaction = _id,
            Wait = Wait,
            HoldsLocks = _locks.Count > 0,
            Tickets = changing.ConvertAll(static held => held.Ticket),
            Dependencies = changing.ConvertAll(
                static held => new Dependency(RegionGroups.NameOf(held.Ticket.Aggregate.Region, held.Reply.Shard), held.Ticket.Stamp)),
            Results = request.Key is null ? [] : [.. PreparedResults()],
        };
        Channel.Send(commit, result => OnCommitResult(result));
    }

    private IEnumerable<StepResult> PreparedResults() => _locks.SelectMany(static held => held.Reply.Results);

    private void OnCommitResult(in SmrResult<object?> result)
    {
        if (result.Value is TransactionReply reply)
        {
            OnCommitReply(reply);
            return;
        }

        // The shard has failed the commit without storing the key, for example because an asynchronous handler took too long.
        var own = TransactionResults.Of(result, _firstAtHome == _parts.Count - 1 ? _parts[^1].Steps.Steps[0].Index : null);
        if (result.Outcome == SmrOutcome.Failed && Channel.UsesKey)
        {
            GiveUp(own, TransactionResults.AsRefusal(own));
            return;
        }

        // The commit may still happen, so only the home can end the locks.
        if (result.Outcome == SmrOutcome.Unknown && _locks.Count > 0)
            LockResolution.Resolve(host, Home, _attempt, _locks.ConvertAll(static held => held.Ticket));
        else
            ReleaseLocks();
        Answer(own);
    }

    private void OnCommitReply(TransactionReply reply)
    {
        if (reply.Attempt == _attempt && reply.Status == ReplyStatus.Done)
        {
            var committed = _locks.Where(static held => held.Reply.HasChanges).Select(static held => held.Ticket).ToList();
            IsPublishing = committed.Count > 0;
            LockResolution.Complete(
                host, Home, reply with { Tickets = committed }, _locks.ConvertAll(static held => held.Ticket), EndPublishing);
            Answer(ResultOf(request.Key is null ? reply with { Results = [.. reply.Results, .. PreparedResults()] } : reply));
        }
        else if (reply.Status == ReplyStatus.Separate || (reply.Status == ReplyStatus.Locked && Remaining > TimeSpan.Zero))
        {
            _firstAtHome = _parts.Count - 1;
            Continue();
        }
        else if (reply.Status == ReplyStatus.Aborted)
        {
            ReleaseLocks();
            _attempt = host.NewAttempt();
            Continue();
        }
        else
        {
            ReleaseLocks();
            Answer(ResultOf(reply));
        }
    }

    /// <summary>
    /// Ends an attempt that has not asked to commit. With a key the home is asked first, because an earlier call may have committed. That
    /// commit may even be the cause of this refusal.
    /// </summary>
    /// <param name="own">The result of this call.</param>
    /// <param name="cause">The reply that has ended the attempt; null for none.</param>
    private void GiveUp(TransactionResult own, TransactionReply? cause = null)
    {
        ReleaseLocks();
        if (request.Key is null)
        {
            Answer(own);
            return;
        }

        var outcome = cause ?? new TransactionReply(ReplyStatus.Unavailable);
        Channel.Send(new RecordOutcome(Home.Id, outcome) { Attempt = _attempt }, result =>
        {
            if (result.Value is not TransactionReply recorded)
                Answer(result.Outcome == SmrOutcome.Rejected && !outcome.IsFinal ? own : TransactionResults.Of(result));
            else
                Answer(recorded.Attempt == _attempt && recorded.Verdict == KeyVerdict.None ? own : ResultOf(recorded));
        });
    }

    private void EndPublishing()
    {
        IsPublishing = false;
        OnPublished?.Invoke();
    }

    private void ReleaseLocks()
    {
        var locks = _locks;
        _locks = [];
        foreach (var held in locks)
            LockResolution.Release(host, _attempt, held.Ticket with { Stamp = 0 });
    }

    private TransactionResult ResultOf(TransactionReply reply)
    {
        if (reply.Verdict == KeyVerdict.Mismatch)
            return TransactionResults.Mismatch(reply, request, host.Serialization);
        if (reply.Verdict == KeyVerdict.WasSession)
            return TransactionResults.Rejected(SmrRejection.KeyReused, KeyText.WasSession);
        if (reply.Verdict == KeyVerdict.WasKey)
            return TransactionResults.Rejected(SmrRejection.KeyReused, KeyText.WasKey);
        if (reply.Verdict == KeyVerdict.Stale)
            return TransactionResults.Stale(request);

        var result = TransactionResults.Of(reply, request.Steps.Count, host.Serialization);
        return reply.Status != ReplyStatus.Locked ? result : result with
        {
            Detail = $"{reply.Detail} The transaction has not got its locks within {lockTimeout.TotalSeconds:0.###} s, and has had no "
                + "effect. Send it again, or raise transactions.lock-timeout.",
        };
    }

    private void Answer(TransactionResult result) => answer(result with { Id = _id });

    private readonly record struct HeldLock(Ticket Ticket, TransactionReply Reply);
}
