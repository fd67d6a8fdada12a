using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>Checks that records are numbered without gaps, that only one is in flight, and that term and vote never regress.</summary>
internal sealed class RecordOrder
{
    private long _last;
    private HardState _hard;

    /// <summary>True while the process waits for a record, which may already be on disk.</summary>
    public bool InFlight { get; private set; }

    /// <summary>A process starts from what is on its disk.</summary>
    public void OnStart(long lastRecord, HardState hard)
    {
        _last = lastRecord;
        _hard = hard;
        InFlight = false;
    }

    /// <summary>A record is submitted to storage.</summary>
    public void OnWrite(int disk, StorageRecord record)
    {
        if (InFlight)
            throw new RuleViolationException(nameof(RecordOrder), $"disk {disk} gets record {record.Number} while {_last} is in flight");
        if (record.Number != _last + 1)
            throw new RuleViolationException(nameof(RecordOrder), $"disk {disk} gets record {record.Number} after {_last}");
        if (record.HardState is { } hard)
            UpdateHardState(disk, hard);
        _last = record.Number;
        InFlight = true;
    }

    /// <summary>The process is notified that the record in flight is durable.</summary>
    public void OnPersisted() => InFlight = false;

    private void UpdateHardState(int disk, HardState next)
    {
        if (next.Term < _hard.Term)
            throw new RuleViolationException(nameof(RecordOrder), $"disk {disk} goes back from {_hard} to {next}");
        if (next.Term == _hard.Term && _hard.Vote != default && next.Vote != _hard.Vote)
            throw new RuleViolationException(nameof(RecordOrder), $"disk {disk} changes its vote from {_hard} to {next}");
        _hard = next;
    }
}
