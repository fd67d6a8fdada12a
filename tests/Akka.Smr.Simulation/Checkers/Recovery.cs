using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that a process recovers exactly what was durable: term and vote, every entry, and the snapshot below them (§3.8). The shadow log
/// tracks this independently of the recovery code.
/// </summary>
internal static class Recovery
{
    /// <summary>A process starts.</summary>
    public static void CheckRecovered(int disk, RecoveredState recovered, HardState durable, ShadowLog log, SnapshotMeta? snapshot)
    {
        CheckInitialState(disk, "recovers", recovered.HardState, durable);
        if (recovered.Snapshot != snapshot)
            throw new RuleViolationException(nameof(Recovery), $"disk {disk} recovers {recovered.Snapshot}, and {snapshot} was durable");
        var count = log.LastIndex.Value - log.Base.Index.Value;
        if (recovered.Entries.Count != count)
            throw new RuleViolationException(
                nameof(Recovery), $"disk {disk} recovers {recovered.Entries.Count} entries, and {count} behind {log.Base} were durable");
        foreach (var entry in recovered.Entries)
        {
            if (log.TermAt(entry.Index.Value) != entry.Term.Value)
                throw new RuleViolationException(
                    nameof(Recovery), $"disk {disk} recovers {entry.Id}, and term {log.TermAt(entry.Index.Value)} was durable there");
        }
    }

    /// <summary>The replica has been created from the recovered state and has not yet processed any input.</summary>
    public static void CheckInitialState(int disk, HardState hard, EntryId last, HardState durable, ShadowLog log)
    {
        CheckInitialState(disk, "begins with", hard, durable);
        if (last != log.Last)
            throw new RuleViolationException(
                nameof(Recovery), $"disk {disk} begins with a log that ends at {last}, and {log.Last} was durable");
    }

    private static void CheckInitialState(int disk, string how, HardState hard, HardState durable)
    {
        if (hard != durable)
            throw new RuleViolationException(nameof(Recovery), $"disk {disk} {how} '{hard}', and '{durable}' was durable");
    }
}
