using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Serializability;

/// <summary>A call of a client, with all its attempts.</summary>
internal sealed class ClientCall(string name, long invokedAt)
{
    public string Name => name;

    /// <summary>The position of the first attempt among all invocations and results.</summary>
    public long InvokedAt => invokedAt;

    /// <summary>The position of <see cref="Result"/> in the same order.</summary>
    public long CompletedAt { get; set; }

    /// <summary>The first result that states the outcome; null while the outcome is unknown.</summary>
    public TransactionResult? Result { get; set; }

    public KnownOutcome Outcome => Result is null ? KnownOutcome.Unknown : Result.IsDone ? KnownOutcome.Committed : KnownOutcome.Aborted;
}

/// <summary>
/// Makes calls through random nodes of a simulation without waiting for them, and records their results. It disturbs some calls of
/// <see cref="TwoRegions.Client"/> at the points that random faults seldom hit.
/// </summary>
internal sealed class TransactionCalls(SimulatedWorld world, TwoRegions regions)
{
    private readonly SeededRandom _random = world.RandomOf("calls");
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private long _clock;

    /// <summary>The number of transactions in sessions whose outcome is still unknown.</summary>
    public int Open { get; private set; }

    /// <summary>The number of times that a session has repeated a result.</summary>
    public int RepeatedResults { get; private set; }

    /// <summary>The contradictions between the results of one call.</summary>
    public List<string> Violations { get; } = [];

    /// <summary>Makes one attempt. Its outcome stays unknown if its node dies.</summary>
    public ClientCall Once(string kind, Func<Smr, Task<TransactionResult>> attempt, Action<TransactionResult>? onDone = null)
    {
        var call = NewCall(kind);
        Attempt(attempt, result =>
        {
            Record(call, result);
            if (result.IsDone && onDone is not null)
                world.After(TimeSpan.Zero, "client continues", () => onDone(result));
        });
        return call;
    }

    /// <summary>
    /// Commits a transaction in a session or with a key until its outcome is known. Some retries overlap an attempt, and some follow the
    /// result.
    /// </summary>
    public ClientCall InSession(Func<AggregateTransaction, AggregateTransaction> declare)
    {
        var call = NewCall("transaction in a session");
        var (session, sequence) = ($"client {_random.Next(4)}", call.InvokedAt);
        var hasKey = sequence % 3 == 0;
        var interval = TimeSpan.FromMilliseconds(_random.Pick([700, 2000, 5000]));
        Open++;
        RetryUntilKnown();
        if (_random.Chance(0.3))
            world.After(_random.Next(TimeSpan.Zero, TimeSpan.FromMilliseconds(_random.Pick([20, 8000]))), "duplicate", Commit);
        return call;

        void RetryUntilKnown()
        {
            if (call.Result is not null)
                return;
            Commit();
            world.After(interval, "retry", RetryUntilKnown);
        }

        AggregateTransaction Begin(Smr smr) =>
            hasKey ? smr.Transaction().WithIdempotencyKey("orders", session, $"{sequence}") : smr.Transaction(session, sequence);

        void Commit() => Attempt(smr => WithAnyLockTimeout(declare(Begin(smr))).Commit(), result =>
        {
            if (result.Unknown is UnknownReason.UnreadableReply or UnknownReason.StaleSequence
                || result.Rejection is SmrRejection.InvalidSession or SmrRejection.KeyReused)
                Violations.Add($"{call.Name} got {result}.");
            if (result.Outcome is not (SmrOutcome.Done or SmrOutcome.Failed))
                return;
            if (call.Result is null)
            {
                Open--;
                Record(call, result);
                return;
            }

            // A key does not store a conflict, so another call may fail differently.
            if (hasKey && result.Outcome == call.Result.Outcome && (result.IsConflict || call.Result.IsConflict))
                return;
            RepeatedResults++;
            if (Describe(result) != Describe(call.Result))
                Violations.Add($"{call.Name} got two results: {Describe(call.Result)}, and {Describe(result)}.");
        });
    }

    /// <summary>Sends a command or query to one aggregate without a transaction. The reply is that of step 0.</summary>
    public ClientCall Plain(string region, string id, object message)
    {
        var call = NewCall("plain request");
        if (regions.Nodes.Refs is not [_, ..] running)
            return call;
        var system = world[_random.Pick(running).Node].System;
        Action<object> onReply = reply => Record(call, reply switch
        {
            Status.Failure { Cause: SmrRejectedException } => new TransactionResult { Outcome = SmrOutcome.Rejected },
            Status.Failure { Cause: SmrUnknownOutcomeException } => new TransactionResult { Outcome = SmrOutcome.Unknown },
            Status.Failure failure => new TransactionResult { Outcome = SmrOutcome.Failed, Detail = failure.Cause.Message, FailedStep = 0 },
            _ => new TransactionResult { Replies = [reply] },
        });
        Smr.Get(system).StartAggregatesProxy(region)
            .Tell(new ShardingEnvelope(id, message), system.ActorOf(Props.Create(() => new Caller(onReply))));
        return call;
    }

    /// <summary>Repeats a read until it is done, and runs the simulation meanwhile.</summary>
    public ClientCall Await(string kind, Func<Smr, Task<TransactionResult>> read)
    {
        var call = NewCall(kind);
        Record(call, regions.Retry(read));
        return call;
    }

    private static string Describe(TransactionResult result) =>
        $"{result.Outcome} {result.Id} at {result.Stamp}, step {result.FailedStep} {result.IsConflict} {result.Detail}, "
        + $"replies {string.Join("; ", result.Replies)}, versions {string.Join("; ", result.Versions)}";

    // The timeout also sets the time after which the shards resolve the locks themselves.
    private AggregateTransaction WithAnyLockTimeout(AggregateTransaction transaction) =>
        _random.Chance(0.5) ? transaction.WithLockTimeout(TimeSpan.FromMilliseconds(_random.Pick([0, 100, 2500]))) : transaction;

    private ClientCall NewCall(string kind) => new($"{kind} at {world.Now.TotalSeconds:0.000} s", ++_clock);

    private void Record(ClientCall call, TransactionResult result)
    {
        if (result.Outcome != SmrOutcome.Unknown)
            (call.Result, call.CompletedAt) = (result, ++_clock);
    }

    private void Attempt(Func<Smr, Task<TransactionResult>> attempt, Action<TransactionResult> onResult)
    {
        if (regions.Nodes.Refs is not [_, ..] running)
            return;
        var node = _random.Chance(0.3) ? running[^1].Node : _random.Pick(running).Node;
        if (node == TwoRegions.Client && _random.Chance(0.025))
            regions.BlockRepliesToClient();
        _ = attempt(Smr.Get(world[node].System)).ContinueWith(
            task =>
            {
                if (Environment.CurrentManagedThreadId != _thread || !task.IsCompletedSuccessfully)
                {
                    Violations.Add($"A call has thrown, or has completed outside the simulation. {task.Exception}");
                    return;
                }

                // The home has committed, and the other aggregates have not been told yet.
                if (node == TwoRegions.Client && task.Result.Stamp > 0 && _random.Chance(0.08))
                    regions.CrashClient();
                onResult(task.Result);
            },
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    private sealed class Caller(Action<object> onReply) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            onReply(message);
            Context.Stop(Self);
        }
    }
}
