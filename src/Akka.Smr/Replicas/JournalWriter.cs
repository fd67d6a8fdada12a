using Akka.Actor;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas;

/// <summary>Has the journal write the core's records, one at a time, and watches how long it takes.</summary>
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

    /// <summary>What the journal has said of its end, while the core is told of it: it knows the cause, the core does not.</summary>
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

    /// <summary>Time to see whether the write in flight takes too long.</summary>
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
                throw new InvalidOperationException("An unknown verdict of the journal's watch.");
        }

        if (_watch.InFlight != 0)
            LookLater();
    }

    /// <summary>The journal has ended. The core answers whom it can before it ends too; a journal that fails between writes tells it nothing new.</summary>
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
