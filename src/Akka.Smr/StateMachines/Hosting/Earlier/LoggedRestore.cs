using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.StateMachines.Hosting.Earlier;

/// <summary>
/// Restores the state of a group that version 1.0.0 bootstrapped from a backup. The backup arrives through the log in parts. No command is
/// run and no snapshot is taken until the last part has arrived.
/// </summary>
internal sealed class LoggedRestore(MachineContext context, BackupRunner runner, StateRollback rollback, ProgressReporter reporter)
{
    private readonly EntryRunner _entries = context.Entries;
    private SessionOptions? _agreedSessions;

    /// <summary>Waits for a backup if the group's log does not start at the first index.</summary>
    public void AwaitBackup(SnapshotMeta initialSnapshot)
    {
        context.Mode = initialSnapshot.Id.Index > LogIndex.Zero
            ? new MachineMode.AwaitingBackup(new MemoryStream())
            : new MachineMode.Running();
        _agreedSessions = initialSnapshot.Configuration.Sessions;
    }

    public Outcome ApplyPart(Entry entry)
    {
        var emptyOutcome = new Outcome(ReplyKind.Done, entry.Id, Values.Payloads.UserPayload.NullPayload);
        if (RestorePart.IsResumeMarker(entry.Payload.Span))
        {
            _entries.ScheduledWork.SetSuspended(false);
            return emptyOutcome;
        }

        // Ignore duplicate parts: a new leader may have resumed at the same offset as the previous one.
        if (!RestorePart.TryDecode(entry.Payload, out var part)
            || context.Mode is not MachineMode.AwaitingBackup { Received: var backup } || part.Offset != backup.Length)
            return emptyOutcome;
        backup.Write(part.Bytes.Span);
        if (!part.IsLast)
            return emptyOutcome;

        try
        {
            Restore(Backup.Read(backup.GetBuffer().AsMemory(0, (int)backup.Length)), part.At, entry);
            return emptyOutcome;
        }
        catch (InvalidDataException invalid)
        {
            // All replicas reach the same result and start over.
            backup.SetLength(0);
            return CommandRunner.TextOutcome(ReplyKind.Failed, entry.Id, invalid.Message);
        }
    }

    private void Restore(Backup backup, long at, Entry entry)
    {
        var (first, last) = (backup.Header.Snapshot.Id.Index.Value, at == 0 ? backup.Header.Last.Value : at);
        if (last < first || last > backup.Header.Last.Value)
            throw new InvalidDataException(
                $"The backup covers indexes {first} to {backup.Header.Last}, but index {at} is to be restored. "
                + $"Set restore-at to an index in that range.");

        runner.LoadSnapshot(backup);
        rollback.Begin(rollback.TakeBase(backup.Header.Snapshot.Id.Index));
        _entries.Results.ReplayBackup(backup.Entries, () =>
        {
            // A recorded result may depend on the id of the group that computed it.
            var own = _entries.Group;
            try
            {
                foreach (var old in backup.Entries.TakeWhile(old => old.Index.Value <= last))
                {
                    _entries.Group = _entries.Results.ExpectsReceipts ? backup.Header.Snapshot.Group : own;
                    runner.Run(old);
                }
            }
            finally
            {
                _entries.Group = own;
            }
        });

        // This group's own session limits apply. Timers and effects stay suspended until an operator resumes them.
        if (_agreedSessions is { } agreed)
            _entries.Sessions.Adopt(agreed);
        _entries.ScheduledWork.SetSuspended(_entries.ScheduledWork.HasPendingWork);
        _entries.ScheduledWork.Feed.Load(_entries.ScheduledWork.Feed.State.ResetAfterRestore());
        context.Versions.Current.Commands.ClearLastCommand();
        _entries.ScheduledWork.ClearLastCommand();
        (context.Mode, _entries.Forks) = (new MachineMode.Running(), ForkHistory.OfGap(new RestoreIndexGap(last, entry.Index.Value)));
        rollback.Begin(rollback.TakeBase(entry.Index));
        context.Log.Info(
            "Group {0} was restored to index {1} of its backup, and continues at index {2}.", context.Settings.Name, last, entry.Index);
        reporter.ReportVersion();
    }
}
