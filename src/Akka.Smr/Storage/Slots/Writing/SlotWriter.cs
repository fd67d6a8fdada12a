using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>
/// The only writer of a slot's member, for all its groups and for one claim. One batch is in flight. It raises the claim's position, and
/// fails unless it finds the expected one. A successor's claim deletes the position, so it sees every batch that has succeeded, and no
/// other batch lands afterwards. A load waits for all earlier writes.
/// </summary>
/// <param name="database">The database.</param>
/// <param name="claim">The stored claim.</param>
/// <param name="patience">The time after which a request fails if the database does.</param>
internal sealed class SlotWriter(ISlotDatabase database, StoredClaim claim, TimeSpan patience) : TimerActor
{
    // A database that answers reads, and refuses a batch this often, may accept the next one.
    private const int MaxAttempts = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Queue<(SlotRequest Request, TimeSpan Since)> _waiting = [];

    // The writes of the unconfirmed batch, and the loads that wait for them. It gets new requests only once a commit has succeeded.
    private readonly List<(SlotRequest Request, TimeSpan Since)> _batch = [];
    private long _confirmed = claim.FirstPosition;

    // The highest position that any attempt has expected. A commit leaves a higher one, so no earlier attempt lands after it.
    private long _highestExpected;
    private int _attempts;
    private bool _isSettled;
    private Exception? _lastFailure;
    private Exception? _end;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(ISlotDatabase database, StoredClaim claim, TimeSpan patience) =>
        Actor.Props.Create(() => new SlotWriter(database, claim, patience));

    // A claim may be visible before it is durable, and so may the last batch of the predecessor.
    protected override void PreStart() => Commit(_confirmed, []);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SlotRequest request when _end is not null:
                request.Fail(_end);
                break;
            case SlotRequest request:
                _waiting.Enqueue((request, Now));
                StartNext();
                break;
            case LoadEnded ended:
                ended.Reply();
                break;
            case var _ when _end is not null:
                break;
            case Committed committed:
                OnCommitted(committed.Position);
                break;
            case CallFailed failed:
                OnCallFailed(failed.Cause);
                break;
            case PositionRead read:
                OnPositionRead(read.Position);
                break;
            case Signal.ReadDue:
                ReadPosition();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private static IReadOnlyList<RowChange> ChangesOf(SlotRequest request) => (request as SlotRequest.Write)?.Changes ?? [];

    private void StartNext()
    {
        if (!_isSettled)
            return;
        var size = default(BatchSize);
        while (!size.IsFull && _waiting.TryDequeue(out var next))
        {
            if (_batch.Count == 0 && next.Request is SlotRequest.Load load)
            {
                Start(load);
                continue;
            }

            _batch.Add(next);
            size = size.With(ChangesOf(next.Request));
        }

        if (_batch.Count > 0)
            Commit(_confirmed, ChangesOfBatch());
    }

    private List<RowChange> ChangesOfBatch() => [.. _batch.SelectMany(static one => ChangesOf(one.Request))];

    private void Commit(long from, IReadOnlyList<RowChange> changes)
    {
        _isSettled = false;
        _attempts++;
        _highestExpected = Math.Max(_highestExpected, from);
        var to = _highestExpected + 1;
        database.Commit(claim, new SlotBatch(from, to, changes))
            .PipeTo(Self, success: () => new Committed(to), failure: static cause => new CallFailed(cause));
    }

    private void OnCommitted(long position)
    {
        _confirmed = position;
        _attempts = 0;
        _lastFailure = null;
        _isSettled = true;
        foreach (var (request, _) in _batch)
        {
            if (request is SlotRequest.Write write)
                write.Succeed();
            else
                Start((SlotRequest.Load)request);
        }

        _batch.Clear();
        StartNext();
    }

    /// <summary>The outcome of the batch is unknown, whatever the cause says.</summary>
    private void OnCallFailed(Exception cause)
    {
        var isFirst = _lastFailure is null;
        _lastFailure = cause;
        if (_batch is [var oldest, ..] && Now - oldest.Since >= patience)
            FailBatch(cause);
        while (_waiting.TryPeek(out var next) && Now - next.Since >= patience)
            _waiting.Dequeue().Request.Fail(cause);
        if (isFirst)
            ReadPosition();
        else
            Timers.StartSingleTimer(Signal.ReadDue, RetryDelay);
    }

    private void ReadPosition() => database.ReadPosition(claim)
        .PipeTo(Self, success: static position => new PositionRead(position), failure: static cause => new CallFailed(cause));

    private void OnPositionRead(long? position)
    {
        switch (WriterRules.Judge(claim.Number, _confirmed, position))
        {
            case PositionFinding.Raised:
                Commit(position!.Value, []);
                break;
            case PositionFinding.Unchanged:
                // Without requests, the commit still keeps the abandoned attempts from landing.
                if (_attempts >= MaxAttempts)
                    FailBatch(_lastFailure!);
                Commit(_confirmed, ChangesOfBatch());
                break;
            case var finding:
                End(hasLostWrites: finding == PositionFinding.Behind);
                break;
        }
    }

    private void Start(SlotRequest.Load load) => database.Load(claim, _confirmed, load.Query).PipeTo(
        Self, success: loaded => new LoadEnded(() => load.Succeed(loaded)), failure: cause => new LoadEnded(() => load.Fail(cause)));

    private void End(bool hasLostWrites)
    {
        _end = new IOException(
            hasLostWrites ? "The database has lost writes that it had acknowledged." : "This node no longer holds the member's slot.");
        Context.Parent.Tell(new WriterEnded(hasLostWrites));
        FailBatch(_end);
        while (_waiting.TryDequeue(out var next))
            next.Request.Fail(_end);
    }

    private void FailBatch(Exception cause)
    {
        foreach (var (request, _) in _batch)
            request.Fail(cause);
        _batch.Clear();
    }

    private sealed record Committed(long Position) : ILocalMessage, IDeadLetterSuppression;

    private sealed record PositionRead(long? Position) : ILocalMessage, IDeadLetterSuppression;

    private sealed record CallFailed(Exception Cause) : ILocalMessage, IDeadLetterSuppression;

    private sealed record LoadEnded(Action Reply) : ILocalMessage, IDeadLetterSuppression;

    private enum Signal
    {
        ReadDue,
    }
}
