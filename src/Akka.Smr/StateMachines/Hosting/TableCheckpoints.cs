using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>
/// Writes checkpoints of a state that is on disk, and opens it. Checkpoints follow the size of the overlay, and a snapshot is only a
/// <see cref="TableMarker"/> for one that is durable. So the file may be ahead of the snapshot, and the entries that it covers are skipped.
/// </summary>
internal sealed class TableCheckpoints(MachineContext context, StateRollback rollback)
{
    // A smaller overlay is not worth the round trip of a receipt, or a temporary file.
    private const long MinPauseBytes = 64 << 10;

    private readonly StateMachineVersions _versions = context.Versions;
    private readonly EntryRunner _entries = context.Entries;
    private readonly GroupSettings _settings = context.Settings;
    private readonly TableMemory _memory = TableMemory.Of(context.Actor.System);
    private bool _hasShare;

    // The last entry of the checkpoint in the file, and of the one that is being written.
    private EntryId? _written;
    private EntryId? _writing;

    // The snapshot that waits for a checkpoint.
    private TakeSnapshot? _marker;

    // The size of the overlay when the last checkpoint could not be taken; zero if it could.
    private long _failedAtBytes;

    // True if the wait for a receipt was given up since the overlay was last emptied.
    private bool _hasGivenUp;

    /// <summary>True if the next checkpoint is the initial state of a successor group.</summary>
    public bool FoundsGroup { get; set; }

    /// <summary>The index of the last <see cref="ResultsConfirmed"/>; unlimited in a Raft group.</summary>
    public long ConfirmedBySource { get; set; } = context.Settings.ExternalOrder is null ? long.MaxValue : 0;

    public bool HasCheckpoint => _written is not null;

    /// <summary>True if nothing waits for the file, and the applied entries have passed it.</summary>
    public bool CanClose => _writing is null && _marker is null && RequiredRows.Spilled is null && _entries.Position.At != _written;

    public bool IsWriting => _writing is not null;

    /// <summary>True if the checkpoint in progress is held back until a receipt confirms its results.</summary>
    public bool AwaitsReceipt => IsWriting && !IsWritingConfirmed;

    /// <summary>True if a pause may bring that receipt. None comes before an acceptance, or within an external block.</summary>
    public bool MayPauseForReceipt => AwaitsReceipt && _entries.Results.PendingAcceptance is null && _settings.ExternalOrder is null
        && !_hasGivenUp && RequiredRows.Spilled is not { IsWriting: true };

    public bool AreInUse => _written is not null || _writing is not null || _entries.Keys.AreInKeyFile
        || (_versions.CurrentOrNull?.Definition is { Rows: not null } definition && definition.UsesRows?.Invoke() != false);

    public bool IsOverlayFull => _versions.StoredRows is { } rows
        && (rows.OverlayBytes >= _memory.OverlayBytes(_settings) + (2 * _failedAtBytes)
            || (rows.Spilled is not null && !IsWriting && _failedAtBytes == 0))
        && AreInUse;

    private bool IsWritingConfirmed =>
        _entries.Results.PendingAcceptance is null && _entries.Results.VerifiedUpTo(_entries.Position.At.Index) >= _writing?.Index
        && ConfirmedBySource >= _writing?.Index.Value;

    private TableRows RequiredRows => _versions.StoredRows ?? throw new UnknownVersionException(SnapshotRestorer.NoTables);

    /// <summary>Returns true if the checkpoint that was opened already covers an entry.</summary>
    public bool IsCovered(Entry entry) =>
        _written is { } written && entry.Index <= written.Index && _entries.Position.At == written
        && (entry.Index < written.Index || entry.Id == written
            ? true
            : throw new InvalidDataException($"The tables end at entry {written}, but the log has {entry.Id} there."));

    /// <summary>Takes a share of the <see cref="TableMemory"/>, once the state is on disk.</summary>
    public void TakeShare()
    {
        if (_hasShare || !AreInUse)
            return;
        _hasShare = true;
        _memory.AddReplica();
    }

    public void ReturnShare()
    {
        if (_hasShare)
            _memory.RemoveReplica();
        _hasShare = false;
    }

    public void TakeMarker(TakeSnapshot request)
    {
        _marker = request;
        ContinueMarker();
    }

    public void AbandonMarker(string reason)
    {
        if (_marker is { } request)
            context.Abandon(request.Store, request.Snapshot.Id, reason);
        _marker = null;
    }

    /// <summary>Freezes the overlay. All applied entries must have been reported, so that the replica knows their events.</summary>
    public void BeginCheckpoint()
    {
        var (rows, at) = (RequiredRows, _entries.Position.At);
        byte[] root;
        try
        {
            root = TakeRoot(at);
        }
        catch (Exception thrown) when (thrown is not TableFileException)
        {
            context.Log.Error(thrown, "The state machine of group {0} could not take a checkpoint at {1}", _settings.Name, at);
            _failedAtBytes = Math.Max(1, rows.OverlayBytes);
            AbandonMarker(thrown.Message);
            return;
        }

        (_writing, _failedAtBytes, _hasGivenUp) = (at, 0, false);
        var checkpoint = new TableCheckpoint(rows.Generation, at, rows.Freeze(), root);
        context.Report(checkpoint with { IsFirst = _written is null, FoundsGroup = FoundsGroup });
    }

    /// <summary>Handles a durable checkpoint. Returns true if a batch was waiting for it.</summary>
    public bool OnWritten(CheckpointWritten written)
    {
        if (written.Generation != RequiredRows.Generation)
            return false;
        if (RequiredRows.FrozenSpill is { } spill)
            context.Report(new DeleteSpill(spill));
        RequiredRows.OnCheckpointWritten(written.View);
        (_written, _writing) = (_writing, null);
        if (context.Mode is MachineMode.Diverged)
            return false;
        ContinueMarker();
        return TryResume();
    }

    /// <summary>
    /// Handles a full overlay while the previous checkpoint is not confirmed. Returns true if the batch continues, because the overlay is
    /// small, or moves to a temporary file.
    /// </summary>
    public bool TryMakeRoom()
    {
        if (RequiredRows.OverlayBytes < MinPauseBytes)
            return true;
        if (MayPauseForReceipt || RequiredRows.Spilled is { IsWriting: true })
            return false;
        _hasGivenUp = false;
        context.Report(RequiredRows.Spill());
        return true;
    }

    /// <summary>Handles changes that are in their temporary file. Returns true if a batch may have been waiting for that.</summary>
    public bool OnSpilled(ChangesSpilled spilled)
    {
        spilled.Spill.OnWritten(spilled.View);
        return spilled.Spill == RequiredRows.Spilled && TryResume();
    }

    public void ReportPause() => context.Report(new ApplyingPaused(_entries.Results.VerifiedUpTo(_entries.Position.At.Index)));

    /// <summary>Handles the reply to <see cref="ReportPause"/>. Returns true if the batch continues without the checkpoint.</summary>
    public bool OnReceiptsAhead(ReceiptsAhead ahead)
    {
        if (context.Mode is not MachineMode.AwaitingCheckpoint)
            return false;
        if (ahead.Receipts.Count == 0)
        {
            (context.Mode, _hasGivenUp) = (new MachineMode.Running(), true);
            return true;
        }

        _entries.Results.VerifyAhead(ahead.Receipts);
        ReportPause();
        return false;
    }

    public void Reset()
    {
        _versions.StoredRows?.Reset(null);
        (_written, _writing, _failedAtBytes) = (null, null, 0);
    }

    public void BeginOpening(SnapshotMeta marker)
    {
        context.Mode = new MachineMode.OpeningTables(marker);
        context.Report(new OpenTables(marker.Id.Index.Value, RequiredRows.Generation));
    }

    /// <summary>Loads the state from an opened file. Returns false for the reply to an outdated request.</summary>
    public bool TryLoad(SnapshotMeta marker, TablesOpened opened)
    {
        if (opened.Generation != RequiredRows.Generation)
            return false;
        RequiredRows.Reset(opened.View);
        RestoreRoot(marker, opened.At, opened.Root);
        _written = opened.At;
        WarnOfUndeclaredTables();
        return true;
    }

    /// <summary>Loads the state for a historical query, without a file.</summary>
    public void Load(SnapshotMeta marker, PastCheckpoint past)
    {
        RestoreRoot(marker, past.At, past.Root!, hasRows: false);
        foreach (var record in past.Keys)
            _entries.Keys.InMemory.Add(record);
        _written = past.At;
    }

    /// <summary>Loads the tables of a backup into memory, for a replay check.</summary>
    public void LoadBackupTables(BackupFile backup)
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

    private bool TryResume()
    {
        if (context.Mode is not MachineMode.AwaitingCheckpoint)
            return false;
        context.Mode = new MachineMode.Running();
        return true;
    }

    private byte[] TakeRoot(EntryId at)
    {
        var isKeyFile = _entries.Keys.AreInKeyFile;
        if (isKeyFile && !context.TrustsCheckpoints)
            throw new InvalidOperationException(StateSaver.UntrustedState);
        var isOptional = isKeyFile && _marker is { IsOptional: true };
        var (root, state, size) = SnapshotTaker.TakeWhole(at, isOptional, _entries, _versions, _settings);
        _entries.Growth.OnSaving();
        _entries.Growth.OnSaved(size);
        if (isKeyFile)
        {
            rollback.Advance(state!);
            _entries.Keys.Past.Add(at, root, _memory.OverlayBytes(_settings));
        }

        return root;
    }

    private void ContinueMarker()
    {
        if (_marker is not { } request)
            return;
        if (_written?.Index >= request.Snapshot.Id.Index)
        {
            _marker = null;
            _entries.Keys.Past.DropBefore(_written!.Value.Index);
            request.Store.Tell(new AppendSnapshot(request.Snapshot.Id, TableMarker.Bytes, IsLast: true), context.Self);
            return;
        }

        if (_writing is null)
            BeginCheckpoint();
        if (AwaitsReceipt)
            context.Report(new CheckpointAwaitsReceipt());
    }

    private void WarnOfUndeclaredTables()
    {
        if (_versions.Newest.Machine is not TableStateMachine machine)
            return;
        foreach (var name in StoredTables.Undeclared(RequiredRows, machine))
        {
            context.Log.Warning(
                "Group {0} has rows in the table \"{1}\", which {2} does not declare. If the table was renamed, restore its name: rows do "
                + "not move to a new name. If it is no longer needed, declare it and clear it in a command.",
                _settings.Name, name, machine.GetType());
        }
    }

    private void RestoreRoot(SnapshotMeta marker, EntryId at, byte[] root, bool hasRows = true)
    {
        var restorer = new SnapshotRestorer(marker with { Id = at, Length = root.Length }, ActorRefs.Nobody, _versions, _settings)
        {
            IsTableRoot = true,
        };
        restorer.ApplyOrExplain(new SnapshotRead(at, 0, root, IsLast: true));
        if (StoredTables.FindRename(RequiredRows, restorer.Header.Tables, _versions.Current.Machine) is { } rename)
            throw new UnknownVersionException(rename);
        context.Adopt(restorer, hasRows);
        rollback.Begin(restorer.Header.IsOfKeyFile ? restorer.Checkpoint : null);
        if (_entries.Keys.AreInKeyFile)
            _entries.Keys.Past.Add(at, root, _memory.OverlayBytes(_settings));
    }
}
