using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Writes checkpoints of a state that is on disk, and opens it. Checkpoints follow the size of the overlay, and a snapshot is only a
/// <see cref="TableMarker"/> for one that is durable. So the file may be ahead of the snapshot, and the entries that it covers are skipped.
/// </summary>
internal sealed partial class MachineHost
{
    // The last entry of the checkpoint in the file, and of the one that is being written.
    private EntryId? _written;
    private EntryId? _writing;

    // The snapshot that waits for a checkpoint.
    private TakeSnapshot? _marker;

    // The size of the overlay when the last checkpoint could not be taken; zero if it could.
    private long _failedAtBytes;
    private bool _foundsGroup;

    private bool UsesTables => _written is not null || _writing is not null
        || (_versions.CurrentOrNull?.Definition is { Rows: not null } definition && definition.UsesRows?.Invoke() != false);

    private bool IsOverlayFull => _versions.Rows?.OverlayBytes >= _settings.Tables.OverlayBytes + (2 * _failedAtBytes) && UsesTables;

    private bool IsWritingConfirmed =>
        _entries.Results.PendingAcceptance is null && _entries.Results.ConfirmedUpTo(_entries.Position.At.Index) >= _writing?.Index;

    private TableRows RequiredRows => _versions.Rows ?? throw new UnknownVersionException(
        "the group keeps its state on disk, but the state machine on this node has no tables.");

    /// <summary>Returns true if the checkpoint that was opened already covers an entry.</summary>
    private bool IsCovered(Entry entry) =>
        _written is { } written && entry.Index <= written.Index && _entries.Position.At == written
        && (entry.Index < written.Index || entry.Id == written
            ? true
            : throw new InvalidDataException($"The tables end at entry {written}, but the log has {entry.Id} there."));

    /// <summary>
    /// Called between two entries while the overlay is full. Returns true if the batch must wait for the previous checkpoint. It never
    /// waits for one that needs a receipt, because that is among the later entries.
    /// </summary>
    private bool WaitsForCheckpoint(Batch batch)
    {
        if (_writing is not null && !IsWritingConfirmed)
            return false;
        if (batch.HasUnreported)
            Report(batch);
        if (_writing is null)
        {
            BeginCheckpoint();
            return false;
        }

        (_mode, _interrupted) = (new MachineMode.AwaitingCheckpoint(), batch);
        return true;
    }

    private void TakeMarker(TakeSnapshot request)
    {
        _marker = request;
        ContinueMarker();
    }

    private void ContinueMarker()
    {
        if (_marker is not { } request)
            return;
        if (_written?.Index >= request.Snapshot.Id.Index)
        {
            _marker = null;
            request.Store.Tell(new AppendSnapshot(request.Snapshot.Id, TableMarker.Bytes, IsLast: true), _self);
            return;
        }

        if (_writing is null)
            BeginCheckpoint();
        if (_writing is not null && !IsWritingConfirmed)
            _replica.Tell(new CheckpointAwaitsReceipt(), _self);
    }

    /// <summary>Freezes the overlay. All applied entries must have been reported, so that the replica knows their events.</summary>
    private void BeginCheckpoint()
    {
        var (rows, at) = (RequiredRows, _entries.Position.At);
        byte[] root;
        try
        {
            root = SnapshotTaker.TakeWhole(at, Enum.GetValues<PayloadFormatVersion>().Max(), _entries, _versions, _settings);
        }
        catch (Exception thrown) when (thrown is not TableFileException)
        {
            _log.Error(thrown, "The state machine of group {0} could not take a checkpoint at {1}", _settings.Name, at);
            _failedAtBytes = rows.OverlayBytes;
            AbandonMarker(thrown.Message);
            return;
        }

        (_writing, _failedAtBytes) = (at, 0);
        var checkpoint = new TableCheckpoint(rows.Generation, at, rows.Freeze(), root);
        _replica.Tell(checkpoint with { IsFirst = _written is null, FoundsGroup = _foundsGroup }, _self);
    }

    private void OnCheckpointWritten(CheckpointWritten written)
    {
        if (written.Generation != RequiredRows.Generation)
            return;
        RequiredRows.OnCheckpointWritten(written.View);
        (_written, _writing) = (_writing, null);
        if (_mode is MachineMode.Diverged)
            return;
        ContinueMarker();
        if (_mode is not MachineMode.AwaitingCheckpoint)
            return;
        _mode = new MachineMode.Running();
        RunWaiting();
    }

    private void AbandonMarker(string reason)
    {
        if (_marker is { } request)
            Abandon(request.Store, request.Snapshot.Id, reason);
        _marker = null;
    }

    private void ResetTables()
    {
        _versions.Rows?.Reset(null);
        (_written, _writing, _failedAtBytes) = (null, null, 0);
    }

    private void BeginOpening(SnapshotMeta marker)
    {
        _mode = new MachineMode.OpeningTables(marker);
        _replica.Tell(new OpenTables(marker.Id.Index.Value, RequiredRows.Generation), _self);
    }

    private void OnTablesOpened(TablesOpened opened)
    {
        if (_mode is not MachineMode.OpeningTables { Marker: var marker } || opened.Generation != RequiredRows.Generation)
            return;
        RequiredRows.Reset(opened.View);
        RestoreRoot(marker, opened.At, opened.Root);
        (_mode, _written) = (new MachineMode.Running(), opened.At);
        BeginRollbackLog(null);
        WarnOfUndeclaredTables();
        ReportRestored(marker.Id.Index);
    }

    private void WarnOfUndeclaredTables()
    {
        if (_versions.Newest.Machine is not TableStateMachine machine)
            return;
        foreach (var name in StoredTables.Undeclared(RequiredRows, machine))
        {
            _log.Warning(
                "Group {0} has rows in the table \"{1}\", which {2} does not declare. If the table was renamed, restore its name: rows do "
                + "not move to a new name. If it is no longer needed, declare it and clear it in a command.",
                _settings.Name, name, machine.GetType());
        }
    }

    /// <summary>Loads the tables of a backup into memory, for a replay check.</summary>
    private void LoadBackupTables(BackupFile backup)
    {
        foreach (var page in PageSource.FromBackup(backup))
        {
            foreach (var change in page.Changes)
                RequiredRows.Load(change.Row);
            if (page.Summary is not { At: var at })
                continue;
            RestoreRoot(backup.Header.Snapshot, at, page.Root);
            _written = at;
        }
    }

    private void RestoreRoot(SnapshotMeta marker, EntryId at, byte[] root)
    {
        var restorer = new SnapshotRestorer(marker with { Id = at, Length = root.Length }, ActorRefs.Nobody, _versions, _settings)
        {
            IsTableRoot = true,
        };
        Apply(restorer, new SnapshotRead(at, 0, root, IsLast: true));
        if (StoredTables.FindRename(RequiredRows, restorer.Header.Tables, _versions.Current.Machine) is { } rename)
            throw new UnknownVersionException(rename);
        Adopt(restorer);
    }
}
