using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// Drives the transactions that start on this node, and resolves the overdue ones of the shards that this node leads. A node creates it
/// for its first transaction.
/// </summary>
internal sealed class TransactionDriver(RegionExtension regions, string node) : TimerActor, ITransactionHost
{
    // One entry removes the records of all commits that a shard has finished in this time.
    private const int MaxForgottenAtOnce = 64;
    private static readonly TimeSpan ForgetDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPublishingWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    private readonly ActorSystem _system = Context.System;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RandomSource _random = RandomSource.For(Context.System, "transactions");
    private readonly TransactionMetrics _metrics = new(node);
    private readonly Dictionary<(string Region, int Shard), ForgetBatch> _toForget = [];

    // The overdue parts for which the home is being asked.
    private readonly HashSet<(AggregateAddress Aggregate, AttemptId Attempt)> _resolving = [];

    // The requests that wait for the comparison of a restored region, by that region and the others.
    private readonly Dictionary<string, List<Action<string?>>> _comparing = new(StringComparer.Ordinal);
    private long _lastBegun;
    private TimeSpan _nextWarningAt;
    private int _pendingRequests;

    // Set when the node starts to shut down, and Nobody once it has its answer.
    private IActorRef? _shutdown;

    public Akka.Serialization.Serialization Serialization => _system.Serialization;

    public TimeSpan Now => _system.Scheduler.MonotonicClock;

    public long LastStamp { get; private set; }

    public AttemptId NewAttempt() => new(_lastBegun = Math.Max(_lastBegun + 1, _system.Scheduler.Now.UtcTicks), _random.NextLong());

    public int ShardOf(AggregateAddress aggregate) =>
        regions.Find(aggregate.Region)?.Metrics.Plan.Slices is { Count: > 0 } slices ? slices[Slices.Of(aggregate.Id)] : 0;

    public void Send(string region, TransactionMessage message, (string Name, long Number)? session, Action<SmrResult<object?>> onResult)
    {
        _pendingRequests++;
        var completion = new ActorCompletion(Self, new Callback(region, message, onResult));
        if (regions.Find(region) is not { } running)
        {
            completion.Answer(Results.Rejected(SmrRejection.Unavailable, RegionExtension.NotStarted(region)));
            return;
        }

        var request = session is var (name, number) ? new SmrCommand(message, SessionNames.Of(message.Id, name), number)
            : message is ReadSteps ? new SmrQuery(message, ReadConsistency.Linearizable)
            : message is CommitSteps ? message
            : ProxyApi.Idempotent(message);
        running.Region.Tell(new RouteUnordered(Slices.Of(message.Id), request, completion));
    }

    public void Forget(AggregateAddress home, AttemptId attempt, IReadOnlyList<Dependency> receipts)
    {
        var shard = (home.Region, ShardOf(home));
        if (!_toForget.TryGetValue(shard, out var batch))
        {
            _toForget.Add(shard, batch = new ForgetBatch());
            Timers.StartSingleTimer(batch, new Delayed(() => SendForgotten(shard)), ForgetDelay);
        }

        batch.Commits.Add((home.Id, attempt));
        foreach (var (group, stamp) in receipts)
            batch.Receipts[group] = Math.Max(stamp, batch.Receipts.GetValueOrDefault(group));
        if (batch.Commits.Count == MaxForgottenAtOnce)
            SendForgotten(shard);
    }

    protected override void PreStart() => _metrics.StartReporting();

    protected override void PostStop() => _metrics.StopReporting();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RequestCompleted { About: Callback refused, Result.Value: TransactionReply { AwaitsComparison: true } refusal }:
                Compare(refused, refusal);
                break;
            case RequestCompleted { About: Callback callback, Result: var result }:
                _pendingRequests--;
                if (result.Value is TransactionReply reply)
                    (LastStamp, _lastBegun) = (Math.Max(LastStamp, reply.Stamp), Math.Max(_lastBegun, reply.Fence));
                callback.OnResult(Explain(result, callback.Message.GetType()));
                break;
            case Run run:
                Start(run);
                break;
            case Resolve resolve:
                foreach (var part in resolve.Parts)
                    StartResolution(new AggregateAddress(resolve.Region, part.Id), part, mayDelegate: true);
                break;
            case ResolveLock overdue:
                StartResolution(new AggregateAddress(overdue.Region, overdue.Lock.Id), overdue.Lock, mayDelegate: false);
                break;
            case Drain:
                _shutdown = Sender;
                break;
            case Delayed delayed:
                delayed.Action();
                break;
            default:
                Unhandled(message);
                break;
        }

        if (_shutdown is { } shutdown && _metrics.Running == 0 && _pendingRequests == 0)
        {
            _shutdown = ActorRefs.Nobody;
            shutdown.Tell(Done.Instance);
        }
    }

    /// <summary>Replaces the name of the message's type in an error, because the caller does not know that internal type.</summary>
    private static SmrResult<object?> Explain(in SmrResult<object?> result, Type message) => result with
    {
        Detail = result.Detail?.Replace(message.FullName!, "The transaction's request to one shard", StringComparison.Ordinal),
    };

    /// <summary>
    /// Compares a restored region with the others that a refused message names. The sender is then told to go on with its next request,
    /// or why it must not. A lock or a record is reported again anyway.
    /// </summary>
    private void Compare(Callback refused, TransactionReply refusal)
    {
        List<string> others = [.. refused.Message.RegionsOtherThan(refused.Region)];

        // A session may have repeated the reply to an earlier attempt.
        if (others.Count == 0 || refusal.Attempt != refused.Message.Attempt)
            Answer(refusal.Detail);
        else
            Compare(refused.Region, others, Answer);

        void Answer(string? problem)
        {
            _pendingRequests--;
            var reply = problem is null ? refusal with { Status = ReplyStatus.Separate, Detail = "" } : refusal with { Detail = problem };
            refused.OnResult(new SmrResult<object?> { Value = reply });
        }
    }

    /// <summary>Starts a comparison unless it is running. The callback gets the reason against shared transactions, or null.</summary>
    private void Compare(string region, List<string> others, Action<string?> onResult)
    {
        var (key, self) = (string.Join(' ', others.Prepend(region)), Self);
        if (_comparing.TryAdd(key, [onResult]))
            _ = Admit();
        else
            _comparing[key].Add(onResult);

        async Task Admit()
        {
            var problem = await RestoreComparison.Admit(_system, region, others).ConfigureAwait(false);
            self.Tell(new Delayed(() => Finish(problem)), ActorRefs.NoSender);
        }

        void Finish(string? problem)
        {
            if (problem is not null && Now >= _nextWarningAt)
            {
                _nextWarningAt = Now + WarningInterval;
                _log.Warning("A transaction was refused. {0}", problem);
            }

            _comparing.Remove(key, out var answers);
            answers!.ForEach(answer => answer(problem));
        }
    }

    private void Start(Run run)
    {
        var (request, caller, isRead) = run;
        var (lockTimeout, commitWait, requestTimeout, maxOpen) = (TimeSpan.MaxValue, TimeSpan.Zero, TimeSpan.MaxValue, int.MaxValue);
        foreach (var (aggregate, _) in request.Steps)
        {
            var settings = regions.Find(aggregate.Region)!.Settings;
            lockTimeout = Min(lockTimeout, request.LockTimeout ?? settings.Transactions.LockTimeout);
            commitWait = -Min(-commitWait, request.IsReadOnly ? TimeSpan.Zero : -settings.Transactions.CommitWait);
            requestTimeout = Min(requestTimeout, settings.Group.RequestTimeout);
            maxOpen = Math.Min(maxOpen, settings.Group.MaxPendingRequests);
        }

        var startedAt = _system.Scheduler.HighResMonotonicClock;
        TransactionRun? transaction = null;
        if (_metrics.Running++ >= maxOpen)
        {
            Answer(TransactionResults.Rejected(
                SmrRejection.Overloaded,
                $"{maxOpen} transactions are running on this node, which is the limit. Retry later or raise group.max-pending-requests."));
        }
        else if (_shutdown is not null)
        {
            Answer(TransactionResults.Rejected(
                SmrRejection.NodeLeaving, "This node is shutting down and starts no transaction. Send it through another node."));
        }
        else if (isRead)
        {
            new ConsistentRead(this, request, RunWithLocks, Answer).Start();
        }
        else
        {
            RunWithLocks();
        }

        void RunWithLocks() => (transaction = new TransactionRun(this, request, lockTimeout, requestTimeout, OnDecided)).Start();

        void OnDecided(TransactionResult result)
        {
            if (transaction!.IsPublishing)
                AfterPublishing(transaction, () => OnResult(result));
            else
                OnResult(result);
        }

        void OnResult(TransactionResult result)
        {
            if (isRead && result is { Outcome: SmrOutcome.Unknown, Unknown: not UnknownReason.UnreadableReply })
                Answer(TransactionResults.OfHarmless(Results.Unknown(result.Unknown, result.Detail ?? ""), step: null));
            else if (isRead)
                Answer(result with { Id = "", Stamp = 0 });
            else if (result.Stamp > 0 && commitWait > TimeSpan.Zero)
                AnswerAt(_system.Scheduler.HighResMonotonicClock + commitWait, result);
            else
                Answer(result);
        }

        // A scheduler may fire slightly early.
        void AnswerAt(TimeSpan due, TransactionResult result)
        {
            if (due - _system.Scheduler.HighResMonotonicClock is { Ticks: > 0 } left)
                Timers.StartSingleTimer(transaction!, new Delayed(() => AnswerAt(due, result)), left);
            else
                Answer(result);
        }

        void Answer(TransactionResult result)
        {
            _metrics.Running--;
            _metrics.Completed(result.Outcome, isRead, transaction?.HasLocked == true, _system.Scheduler.HighResMonotonicClock - startedAt);
            caller.Answer(new SmrResult<object?> { Value = result });
        }

        static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
    }

    /// <summary>Delays an answer, so that the caller's next command comes after all events of the transaction.</summary>
    private void AfterPublishing(TransactionRun transaction, Action answer)
    {
        transaction.OnPublished = Finish;
        Timers.StartSingleTimer(transaction, new Delayed(Finish), MaxPublishingWait);

        void Finish()
        {
            transaction.OnPublished = null;
            Timers.Cancel(transaction);
            answer();
        }
    }

    private void StartResolution(AggregateAddress aggregate, OpenPart part, bool mayDelegate)
    {
        if (part.Outcome is { } committed)
            LockResolution.Complete(this, aggregate, committed, locks: []);
        if (part.Outcome is not null || !_resolving.Add((aggregate, part.Attempt)))
            return;
        var home = part.Home ?? aggregate;
        LockResolution.Resolve(this, home, part.Attempt, part.Home is null ? [] : [new Ticket(aggregate, part.Stamp)], result =>
        {
            _resolving.Remove((aggregate, part.Attempt));
            var reply = result.Value as TransactionReply;
            if (part.Home is not null)
                _metrics.Resolved(reply?.Status);
            if (reply is null && mayDelegate && part.Home is not null)
                AskOtherMembers(aggregate, part);
            if (reply is { Status: not ReplyStatus.Unavailable } || Now < _nextWarningAt)
                return;
            _nextWarningAt = Now + WarningInterval;
            _log.Warning(
                "The transaction {0} stays open at the aggregate {1}, because its home {2} has not given the outcome: {3}",
                part.Transaction, aggregate, home, reply?.Detail ?? result.Detail);
        });
    }

    /// <summary>If only the link between the two leaders is broken, both keep leading, and only a third node can end the lock.</summary>
    private void AskOtherMembers(AggregateAddress aggregate, OpenPart part)
    {
        if (regions.Find(aggregate.Region)?.Metrics.Plan is not { IsFounded: true } plan)
            return;
        var members = plan.Find(ShardOf(aggregate))?.Members ?? [];
        foreach (var other in plan.Nodes.Where(other => other.Name != node && !other.IsAddressWithheld && members.Contains(other.Name)))
            _system.ActorSelection(AuditActor.PathAt(other.Address)).Tell(new ResolveLock(aggregate.Region, part), ActorRefs.NoSender);
    }

    private void SendForgotten((string Region, int Shard) shard)
    {
        _toForget.Remove(shard, out var batch);
        Timers.Cancel(batch!);
        var forget = new ForgetCommits(batch!.Commits)
        {
            Dependencies = [.. batch.Receipts.Select(static receipt => new Dependency(receipt.Key, receipt.Value))],
        };
        Send(shard.Region, forget, session: null, static _ => { });
    }

    /// <summary>Runs a transaction or a consistent read. All its regions have been started on this node.</summary>
    /// <param name="Request">The steps.</param>
    /// <param name="Caller">Receives a <see cref="TransactionResult"/> as the value.</param>
    /// <param name="IsRead">True to take locks only if reading without them fails.</param>
    internal sealed record Run(TransactionRequest Request, RequestCompletion Caller, bool IsRead) : INoSerializationVerificationNeeded;

    /// <summary>Resolves overdue locks and records of a region.</summary>
    internal sealed record Resolve(string Region, IReadOnlyList<OpenPart> Parts) : INoSerializationVerificationNeeded;

    /// <summary>
    /// Starts no further transaction, and replies with <see cref="Done"/> when the running ones have ended their locks. Otherwise those
    /// would block their aggregates until the shards resolve them.
    /// </summary>
    internal sealed record Drain : INoSerializationVerificationNeeded;

    private sealed record Callback(string Region, TransactionMessage Message, Action<SmrResult<object?>> OnResult);

    private sealed record Delayed(Action Action) : INoSerializationVerificationNeeded;

    private sealed class ForgetBatch
    {
        public List<(string Home, AttemptId Attempt)> Commits { get; } = [];

        public SortedDictionary<string, long> Receipts { get; } = new(StringComparer.Ordinal);
    }
}
