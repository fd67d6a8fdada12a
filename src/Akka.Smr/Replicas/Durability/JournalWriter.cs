using Akka.Actor;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas.Durability;

/// <summary>Sends the core's records to the journal, one at a time, and monitors how long each write takes.</summary>
internal sealed class JournalWriter(
    IReplicaIncarnation incarnation, IActorRef journal, IRecordWriter recorder, ReplicaSnapshots snapshots, StorageOwners owners)
    : ReplicaComponent
{
    // The stored commit index lags by no more than the high-water mark does.
    private static readonly TimeSpan CommitRecordDelay = TimeSpan.FromSeconds(1);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly JournalStallDetector _stallDetector = new(
        incarnation.Host.Settings.JournalStallTimeout, incarnation.Host.Settings.JournalWriteTimeout);
    private SnapshotMeta? _snapshot;
    private long _bytes;
    private TimeSpan _startedAt;
    private bool _isRewriting;

    /// <summary>Raised with the duration of each write, after the core has learned of it.</summary>
    public event Action<TimeSpan>? Written;

    public static long SizeOf(ReadOnlySpan<Entry> entries)
    {
        var bytes = 0L;
        foreach (var entry in entries)
            bytes += entry.Size;
        return bytes;
    }

    /// <summary>
    /// The cause of the journal's failure. It is set while the failure is reported to the core, which does not know the cause.
    /// </summary>
    public JournalFailed? Failure { get; private set; }

    public bool IsWriting => _stallDetector.InFlight != 0;

    private ReplicaTimer CommitTimer => field ??= new(incarnation, () => incarnation.Step(Input.CommitRecordWanted()));

    private ReplicaTimer StallTimer => field ??= new(incarnation, CheckForStall);

    public override void Register(ComponentRoutes routes)
    {
        routes.From<JournalGrown>(journal, snapshots.OnJournalGrown);
        routes.From<JournalFailed>(journal, OnJournalFailed);
        routes.From<JournalCorrupt>(journal, corrupt => incarnation.End(ReplicaFault.StorageDamaged, corrupt.Detail));
    }

    public void AfterNextWrite(Action then)
    {
        Written += Once;

        void Once(TimeSpan _)
        {
            Written -= Once;
            then();
        }
    }

    public void Write(StorageRecord record)
    {
        _snapshot = record.Snapshot;
        _bytes = SizeOf(record.Entries.Span);
        _startedAt = _host.PreciseClock;
        _stallDetector.Started(record.Number, _host.Clock);
        var isWhole = _isRewriting && record.Snapshot is { } snapshot && record.TruncateFrom == snapshot.Id.Index.Next;
        recorder.Write(new WriteRecord(incarnation.Core.Group, record) { MayBeClone = _host.MayBeClone, ReplacesEarlier = isWhole });
        ScheduleStallCheck();
    }

    public void OnWritten(long number)
    {
        if (number != _stallDetector.InFlight)
            return;
        recorder.OnWritten();
        _host.Acknowledged = _host.Acknowledged with { Number = number };
        var duration = _host.PreciseClock - _startedAt;
        _host.Metrics.RecordWritten(_bytes, duration);
        if (_stallDetector.Finished())
        {
            _host.Health.Recover();
            incarnation.Step(Input.StorageResumed());
        }

        if (_snapshot is { } snapshot)
        {
            _snapshot = null;
            snapshots.OnDurable(snapshot);
        }

        owners.RegisterOnce(incarnation.Self.Storage);
        incarnation.Step(Input.Persisted(number));
        if (!incarnation.HasEnded)
            Written?.Invoke(duration);
    }

    /// <inheritdoc cref="Input.RewriteWanted" />
    public void Rewrite()
    {
        _isRewriting = true;
        incarnation.Step(Input.RewriteWanted());
        _isRewriting = false;
    }

    /// <summary>Ensures that the journal soon marks the applied entries as committed, so that a restarted replica keeps them.</summary>
    public void RecordCommitLater()
    {
        if (!incarnation.HasEnded && !CommitTimer.IsActive)
            CommitTimer.Start(CommitRecordDelay);
    }

    /// <summary>Checks whether the write in flight is taking too long.</summary>
    private void CheckForStall()
    {
        switch (_stallDetector.Check(_host.Clock))
        {
            case JournalStallDetector.CheckResult.Stalled:
                _host.Health.Report(
                    ReplicaFault.DiskFault,
                    $"The journal has not answered for {_host.Settings.JournalStallTimeout.TotalMilliseconds:0} ms.");
                incarnation.Step(Input.StorageStalled());
                break;
            case JournalStallDetector.CheckResult.TimedOut:
                incarnation.Step(Input.StorageFailed(_stallDetector.InFlight));
                return;
            case JournalStallDetector.CheckResult.Healthy:
                break;
            default:
                throw new InvalidOperationException("The journal stall detector returned an unknown result.");
        }

        if (IsWriting)
            ScheduleStallCheck();
    }

    /// <summary>
    /// Handles the journal's failure. If a write is in flight, the core is notified first, so that it can answer pending requests. A
    /// failure between writes needs no input to the core.
    /// </summary>
    private void OnJournalFailed(JournalFailed failed)
    {
        Failure = failed;
        if (failed.Fault == ReplicaFault.DiskFault)
            _host.Health.Storage.Disk.OnWriteFailed();
        if (IsWriting)
            incarnation.Step(Input.StorageFailed(_stallDetector.InFlight));
        incarnation.End(failed.Fault, failed.Detail);
        Failure = null;
    }

    private void ScheduleStallCheck()
    {
        if (!StallTimer.IsActive)
            StallTimer.Start(_stallDetector.ScheduleCheck(_host.Clock));
    }
}
