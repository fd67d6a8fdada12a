using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>
/// The only writer of a slot's member, for all its groups and for one claim. One batch is in flight. It raises the claim's position, and
/// fails unless it finds the expected one. A successor's claim deletes the position, so it sees every batch that has succeeded, and no
/// other batch lands afterwards. A load waits for all earlier writes. After a failover, the writer repeats the batches that were lost.
/// </summary>
internal sealed class SlotWriter : TimerActor
{
    // A database that answers reads, and refuses a batch this often, may accept the next one.
    private const int MaxAttempts = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Queue<(SlotRequest Request, TimeSpan Since)> _waiting = [];

    // The writes of the unconfirmed batch, and the loads that wait for them. It gets new requests only once a commit has succeeded.
    private readonly List<(SlotRequest Request, TimeSpan Since)> _batch = [];
    private readonly RetainedBatches _retained = new(NodeHeap.Of(Context.System).Retention);
    private readonly BatchLedger _ledger;
    private readonly WriterFailover _failover;
    private readonly ChunkPacing _pacing;
    private readonly StoredClaim _claim;
    private readonly TimeSpan _patience;
    private ISlotDatabase _database;

    // The changes of those writes, until they are confirmed.
    private RowChange[] _changes = [];
    private int _attempts;
    private bool _isSettled;
    private bool _awaitsDecision;
    private bool _isProbing;
    private Exception? _lastFailure;
    private Exception? _end;

    /// <param name="database">The database, on the timeline of the claim.</param>
    /// <param name="claim">The stored claim.</param>
    /// <param name="patience">The time after which a request fails if the database does.</param>
    public SlotWriter(ISlotDatabase database, StoredClaim claim, TimeSpan patience)
    {
        _database = database;
        _claim = claim;
        _patience = patience;
        _ledger = new BatchLedger(claim.FirstPosition, _retained);
        _failover = new WriterFailover(claim.Id);
        _pacing = new ChunkPacing(_retained, patience / 2);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private bool IsHeld => _awaitsDecision || _failover.HasGap;

    public static Props Props(ISlotDatabase database, StoredClaim claim, TimeSpan patience) =>
        Actor.Props.Create(() => new SlotWriter(database, claim, patience));

    // A claim may be visible before it is durable, and so may the last batch of the predecessor.
    protected override void PreStart() => Commit();

    protected override void PostStop()
    {
        _retained.Release();
        base.PostStop();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SlotRequest request when _end is not null:
                request.Fail(_end);
                break;
            case SlotRequest request:
                _pacing.Add(request, Now, _waiting);
                Probe();
                StartNext();
                break;
            case LoadEnded ended:
                ended.Reply();
                break;
            case var _ when _end is not null:
                break;

            // The position on the new timeline shows what has become of a call on the former one.
            case CallEnded ended when ended.Database != _database:
                break;
            case CallEnded { Failure: { } cause }:
                OnCallFailed(cause);
                break;
            case CallEnded { IsCommit: true } committed:
                OnCommitted(committed.Position!.Value);
                break;
            case CallEnded read:
                OnPositionRead(read.Position);
                break;
            case Signal.ReadDue:
                ReadPosition();
                break;
            case Probed probed:
                _pacing.OnProbed(probed.Added, probed.State, Now, _waiting);
                Timers.StartSingleTimer(Signal.ProbeDue, _pacing.IsHolding ? RetryDelay : TimeSpan.Zero);
                StartNext();
                break;
            case Signal.ProbeDue:
                _isProbing = false;
                Probe();
                break;
            case ReportOnTimeline request:
                MoveTo(request);
                break;
            case ResumeWriter:
                _awaitsDecision = false;
                if (_isSettled && !IsHeld)
                    Commit();
                break;
            case Signal.ExpiryDue when IsHeld:
                FailOverdue(new OtherTimelineException());
                Timers.StartSingleTimer(Signal.ExpiryDue, RetryDelay);
                break;
            case Signal.ExpiryDue:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private static IReadOnlyList<RowChange> ChangesOf(SlotRequest request) => (request as SlotRequest.Write)?.Changes ?? [];

    private void Probe()
    {
        if (_isProbing || !_pacing.IsHolding)
            return;
        _isProbing = true;
        var added = _retained.Added;
        _database.ReadReplication().PipeTo(Self, success: state => new Probed(added, state), failure: _ => new Probed(added, default));
    }

    private void StartNext()
    {
        if (!_isSettled || IsHeld)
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

        if (_batch.Count == 0)
            return;
        _changes = [.. _batch.SelectMany(static one => ChangesOf(one.Request))];
        Commit();
    }

    /// <summary>Without changes, a commit still confirms what has landed, and keeps abandoned attempts from landing.</summary>
    private void Commit()
    {
        _isSettled = false;
        _attempts++;
        var due = _failover.Changes ?? (IsHeld ? [] : _changes);
        var batch = _ledger.Send(_ledger.HasLanded(due) ? [] : due);
        var database = _database;
        database.Commit(_claim, batch).PipeTo(
            Self,
            success: () => new CallEnded(database, batch.To, IsCommit: true),
            failure: cause => new CallEnded(database, Failure: cause));
    }

    private void OnCommitted(long position)
    {
        _ledger.Land(position);
        Confirm();
        _attempts = 0;
        _lastFailure = null;
        if (_failover.Changes is not null)
        {
            _failover.OnConfirmed();
            Context.Parent.Tell(new SurveyNeeded());
        }

        _isSettled = true;
        if (IsHeld)
            return;
        if (_changes.Length > 0)
        {
            Commit();
            return;
        }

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

    private void Confirm()
    {
        if (_ledger.HasLanded(_changes))
            _changes = [];
        _ledger.Confirm();
    }

    /// <summary>The outcome of the batch is unknown, whatever the cause says.</summary>
    private void OnCallFailed(Exception cause)
    {
        var isFirst = _lastFailure is null;
        _lastFailure = cause;
        FailOverdue(cause);
        if (OtherTimelineException.IsCauseOf(cause))
            Context.Parent.Tell(new SurveyNeeded());
        if (isFirst)
            ReadPosition();
        else
            Timers.StartSingleTimer(Signal.ReadDue, RetryDelay);
    }

    private void MoveTo(ReportOnTimeline request)
    {
        _database = _database.On(request.Timeline);
        _failover.Begin(request);
        _pacing.Reset(Now, _waiting);
        _awaitsDecision = true;
        _isSettled = false;
        Timers.Cancel(Signal.ReadDue);
        Timers.StartSingleTimer(Signal.ExpiryDue, RetryDelay);
        ReadPosition();
    }

    private void ReadPosition()
    {
        var database = _database;
        database.ReadPosition(_claim).PipeTo(
            Self, success: position => new CallEnded(database, position), failure: cause => new CallEnded(database, Failure: cause));
    }

    private void OnPositionRead(long? position)
    {
        switch (WriterRules.Judge(_claim.Number, _ledger.Position, position))
        {
            case PositionFinding.Gone:
                End(hasLostWrites: false);
                break;
            case var _ when _failover.NeedsPosition:
                _failover.OnPosition(_ledger, position!.Value, _changes);

                // What the new timeline has must be repeated too if the next one lacks it.
                Confirm();
                Commit();
                break;
            case PositionFinding.Raised when _ledger.Land(position!.Value):
                Commit();
                break;
            case PositionFinding.Unchanged:
                if (_attempts >= MaxAttempts && _failover.Changes is null)
                    FailBatch(_lastFailure!);
                Commit();
                break;
            default:
                End(hasLostWrites: true);
                break;
        }
    }

    private void Start(SlotRequest.Load load) => _database.Load(_claim, _ledger.Confirmed, load.Query).PipeTo(
        Self, success: loaded => new LoadEnded(() => load.Succeed(loaded)), failure: cause => new LoadEnded(() => load.Fail(cause)));

    private void End(bool hasLostWrites)
    {
        _end = new IOException(
            hasLostWrites ? "The database has lost writes that it had acknowledged." : "This node no longer holds the member's slot.");
        Context.Parent.Tell(new WriterEnded(hasLostWrites));
        FailBatch(_end);
        _pacing.Reset(Now, _waiting);
        while (_waiting.TryDequeue(out var next))
            next.Request.Fail(_end);
    }

    private void FailOverdue(Exception cause)
    {
        if (_batch is [var oldest, ..] && Now - oldest.Since >= _patience)
            FailBatch(cause);
        while (_waiting.TryPeek(out var next) && Now - next.Since >= _patience)
            _waiting.Dequeue().Request.Fail(cause);
    }

    private void FailBatch(Exception cause)
    {
        foreach (var (request, _) in _batch)
            request.Fail(cause);
        _batch.Clear();
        _changes = [];
        _ledger.GiveUp();
    }

    private sealed record CallEnded(ISlotDatabase Database, long? Position = null, bool IsCommit = false, Exception? Failure = null)
        : ILocalMessage, IDeadLetterSuppression;

    private sealed record Probed(long Added, ReplicationState State) : ILocalMessage, IDeadLetterSuppression;

    private sealed record LoadEnded(Action Reply) : ILocalMessage, IDeadLetterSuppression;

    private enum Signal
    {
        ReadDue,
        ExpiryDue,
        ProbeDue,
    }
}
