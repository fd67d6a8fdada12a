using Akka.Actor;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas;

/// <summary>Sends the core's records to the journal, one at a time, and monitors how long each write takes.</summary>
internal sealed class JournalWriter(IReplicaIncarnation life, IActorRef recorder, ReplicaSnapshots snapshots, StorageOwnerCheck residents)
{
    private readonly ReplicaContext _host = life.Host;
    private readonly JournalStallDetector _watch = new(life.Host.Settings.JournalStallTimeout, life.Host.Settings.JournalWriteTimeout);
    private SnapshotMeta? _snapshot;
    private long _bytes;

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
    public string? Failure { get; private set; }

    public void Write(StorageRecord record)
    {
        _snapshot = record.Snapshot;
        _bytes = SizeOf(record.Entries.Span);
        _watch.Started(record.Number, _host.Clock);
        recorder.Tell(new WriteRecord(life.Core.Group, record), _host.Me);
        LookLater();
    }

    public void Written(long number)
    {
        if (number != _watch.InFlight)
            return;
        _host.Metrics.RecordWritten(_bytes, _host.Clock - _watch.StartedAt);
        if (_watch.Finished())
        {
            _host.Health.Recover();
            life.Step(Input.StorageResumed());
        }

        if (_snapshot is { } snapshot)
        {
            _snapshot = null;
            snapshots.Durable(snapshot);
        }

        residents.MoveInOnce();
        life.Step(Input.Persisted(number));
    }

    /// <summary>Checks whether the write in flight is taking too long.</summary>
    public void Look()
    {
        switch (_watch.Look(_host.Clock))
        {
            case JournalStallDetector.Verdict.Stalled:
                _host.Health.Report(ReplicaFault.DiskFault, $"The journal has not answered for {_host.Settings.JournalStallTimeout.TotalMilliseconds:0} ms.");
                life.Step(Input.StorageStalled());
                break;
            case JournalStallDetector.Verdict.GivenUp:
                life.Step(Input.StorageFailed(_watch.InFlight));
                return;
            case JournalStallDetector.Verdict.Fine:
                break;
            default:
                throw new InvalidOperationException("The journal stall detector returned an unknown result.");
        }

        if (_watch.InFlight != 0)
            LookLater();
    }

    /// <summary>
    /// Handles the journal's failure. If a write is in flight, the core is notified first, so that it can answer pending requests. A
    /// failure between writes needs no input to the core.
    /// </summary>
    public void Ended(string detail)
    {
        Failure = detail;
        if (_watch.InFlight != 0)
            life.Step(Input.StorageFailed(_watch.InFlight));
        life.End(ReplicaFault.DiskFault, detail);
        Failure = null;
    }

    private void LookLater()
    {
        if (!_host.Timers.IsTimerActive(ReplicaSignals.WatchJournal.Instance))
            _host.Timers.StartSingleTimer(ReplicaSignals.WatchJournal.Instance, ReplicaSignals.WatchJournal.Instance, _watch.Interval);
    }
}
