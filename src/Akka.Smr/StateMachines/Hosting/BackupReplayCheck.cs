using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Snapshots;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>Checks the current code against a backup, with the steps that restore a group from it.</summary>
internal sealed class BackupReplayCheck(MachineContext context, BackupRunner runner, StateRollback rollback, TableCheckpoints tables)
{
    private readonly StateMachineVersions _versions = context.Versions;
    private readonly EntryRunner _entries = context.Entries;

    /// <summary>Replays a backup in place of any other use of the host. Throws <see cref="ReplayException"/> if the check fails.</summary>
    public ReplayReport Check(Backup backup, Func<StateMachineBase, long>? decodeStates)
    {
        var snapshot = backup.Header.Snapshot;
        if (snapshot.Length == 0 && snapshot.Id.Index > LogIndex.Zero)
            throw new ReplayException("The backup was taken while its group was being restored. Take another one.");

        var states = CheckState($"The state in the backup, as of entry {snapshot.Id.Index}, cannot be decoded", () =>
        {
            runner.LoadSnapshot(backup);
            if (snapshot.Length == 0)
                return 0;
            return decodeStates?.Invoke(_versions.Current.Machine) ?? DecodeRows() ?? 1;
        });

        var (commands, decisions) = (0L, 0L);
        _entries.Results.ReplayBackup(backup.Entries.Concat(backup.File?.LaterReceipts() ?? []), () =>
        {
            CheckState("The restored state cannot be saved", () =>
            {
                rollback.Begin(_versions.CurrentOrNull is null ? null : rollback.TakeBase(snapshot.Id.Index));
                return 0;
            });
            foreach (var entry in backup.Entries.Where(entry => !tables.IsCovered(entry)))
            {
                CheckEntry(entry);
                decisions += entry.Kind == EntryKind.Decision ? 1 : 0;
                commands += _entries.Done.Body.IsEmpty || _entries.ReplicatesDecisions ? 0 : 1;
            }
        });

        var compared = _entries.Results.ComparedCount;
        if (compared + decisions + states == 0)
        {
            throw new ReplayException(
                $"Nothing was checked: the backup has no stored state, and none of its {commands} commands has a recorded result. Take "
                + "the backup from a group that has run commands since all its members were upgraded to Akka.Smr 1.1.0 or later.")
            { HasNothingToCheck = true };
        }

        CheckState("The state after the last entry cannot be saved and decoded", () =>
        {
            Checkpoint.Take(_versions.Current.Declared, _versions.Current.Codec, backup.Header.Last, long.MaxValue);
            return decodeStates?.Invoke(_versions.Current.Machine) ?? DecodeRows() ?? 0;
        });
        return new ReplayReport(compared + decisions, commands - compared, states);
    }

    private long? DecodeRows() =>
        _versions.Current.Definition.Tables is { Count: > 0 } declared ? declared.Sum(static table => table.All().LongCount()) : null;

    private static long CheckState(string failure, Func<long> check)
    {
        try
        {
            return check();
        }
        catch (Exception thrown)
        {
            var remedy = thrown is UnreadablePartException ? $" {UnreadablePartException.RemedyForStoredState}" : "";
            throw new ReplayException($"{failure}: {thrown.Message}{remedy}", cause: thrown);
        }
    }

    private void CheckEntry(Entry entry)
    {
        try
        {
            runner.Run(entry);
        }
        catch (ResultMismatchException mismatch)
        {
            var index = mismatch.Index ?? entry.Index;
            var remedy = mismatch.OtherRuntime is null ? "Undo the change" : "If the code has changed instead, undo the change";
            throw new ReplayException(
                $"Entry {index} differs. {mismatch.Message} {remedy}, or make it in a new state machine version.", index.Value, mismatch);
        }
        catch (Exception thrown)
        {
            throw new ReplayException($"Entry {entry.Index} cannot be run: {thrown.Message}", entry.Index.Value, thrown);
        }
    }
}
