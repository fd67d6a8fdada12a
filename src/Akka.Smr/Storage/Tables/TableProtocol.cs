using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Tables;

/// <summary>
/// From the state machine, through its parent, to <see cref="TablesActor"/>: open a checkpoint at or after an index, and copy one first if
/// there is none. The state machine has stopped using the file. The reply is <see cref="TablesOpened"/>.
/// </summary>
/// <param name="MinIndex">The index of the snapshot that is being installed.</param>
/// <param name="Generation">Tells the state machine's requests from those that it made before this one.</param>
internal sealed record OpenTables(long MinIndex, int Generation) : ILocalMessage
{
    /// <summary>The cause for which an earlier incarnation found the file corrupt; null if none did.</summary>
    public string? Damage { get; init; }
}

/// <summary>The reply to <see cref="OpenTables"/>.</summary>
internal sealed record TablesOpened(int Generation, ITableView View, EntryId At, byte[] Root) : ILocalMessage;

/// <summary>
/// From the state machine, through its parent, to <see cref="TablesActor"/>. The file cannot be rolled back, so a replica forwards it only
/// when receipts have confirmed its results and its events are stored. The reply is <see cref="CheckpointWritten"/>.
/// </summary>
internal sealed record TableCheckpoint(int Generation, EntryId At, TableLayer Changes, byte[] Root) : ILocalMessage
{
    /// <summary>True if the changes build on no file.</summary>
    public bool IsFirst { get; init; }

    /// <summary>True if this is the initial state of a successor. Copies of the earlier group must not be continued from it.</summary>
    public bool FoundsGroup { get; init; }
}

/// <summary>The reply to <see cref="TableCheckpoint"/>.</summary>
internal sealed record CheckpointWritten(int Generation, ITableView View) : ILocalMessage;

/// <summary>From the state machine, through its parent: store changes temporarily. The reply is <see cref="ChangesSpilled"/>.</summary>
internal sealed record SpillChanges(int Generation, SpilledChanges Spill, TableLayer Changes) : ILocalMessage;

/// <summary>The reply to <see cref="SpillChanges"/>.</summary>
internal sealed record ChangesSpilled(SpilledChanges Spill, ITableView View) : ILocalMessage;

/// <summary>From the state machine, through its parent: it now reads these changes from a checkpoint.</summary>
internal sealed record DeleteSpill(SpilledChanges Spill) : ILocalMessage;

/// <summary>From the state machine: a snapshot is waiting for a checkpoint that needs later entries.</summary>
internal sealed record CheckpointAwaitsReceipt : ILocalMessage;

/// <summary>To <see cref="TablesActor"/>: copy a checkpoint at or after an index. The reply is <see cref="TablesCopied"/>.</summary>
/// <param name="MinIndex">The index of the offered snapshot.</param>
/// <param name="MustBeFull">True if the replica's own rows must not be kept.</param>
internal sealed record CopyTables(long MinIndex, bool MustBeFull) : ILocalMessage;

/// <summary>To <see cref="TablesActor"/>: the copy is no longer needed.</summary>
internal sealed record CancelTableCopy : ILocalMessage;

/// <summary>To <see cref="TablesActor"/>: nothing refers to the file any more. The reply is <see cref="TableFileDeleted"/>.</summary>
internal sealed record DeleteTableFile : ILocalMessage;

/// <summary>From <see cref="TablesActor"/>: the copy that replaces an unusable file is complete, and will be loaded.</summary>
internal sealed record ReplacementCopied : ILocalMessage;

/// <summary>The reply to <see cref="DeleteTableFile"/>.</summary>
internal sealed record TableFileDeleted : ILocalMessage;

/// <summary>From <see cref="TablesActor"/>: a checkpoint at this index is durable, and can be opened.</summary>
internal sealed record TablesCopied(long Index) : ILocalMessage;

/// <summary>From <see cref="TablesActor"/>: the tables cannot be opened until they have been copied from another member.</summary>
/// <param name="Cause">The defect of the file.</param>
/// <param name="HasSource">True if another member has just sent rows.</param>
internal sealed record TablesUnusable(string Cause, bool HasSource) : ILocalMessage;

/// <summary>From <see cref="TablesActor"/>: the file cannot be read or written. The actor does nothing more.</summary>
internal sealed record TablesFailed(string Detail, bool IsCorrupt) : ILocalMessage;

/// <summary>From <see cref="TablesActor"/>: another member needs a newer checkpoint.</summary>
internal sealed record CheckpointWanted : ILocalMessage;

/// <summary>From <see cref="TablesActor"/>: requests the <see cref="TableSources"/>.</summary>
internal sealed record GetTableSources : ILocalMessage;

/// <summary>To <see cref="TablesActor"/>: the other replicas that have tables, the leader first.</summary>
internal sealed record TableSources(IReadOnlyList<IActorRef> Replicas) : ILocalMessage;

/// <summary>To <see cref="TablesActor"/>: keep the current checkpoint readable for a backup that ends at an index.</summary>
internal sealed record PinTables(long Pin, long Last) : ILocalMessage;

/// <summary>To <see cref="TablesActor"/>: the backup has ended.</summary>
internal sealed record UnpinTables(long Pin) : ILocalMessage;

/// <summary>To <see cref="TablesActor"/>: requests the next part of a pinned checkpoint, or the last one again.</summary>
internal sealed record ReadPinnedTables(long Pin, int Part) : ILocalMessage;

/// <summary>The reply to <see cref="ReadPinnedTables"/>. It has no bytes if the checkpoint is no longer pinned.</summary>
internal sealed record PinnedTablesRead(ReadOnlyMemory<byte> Bytes, bool IsLast) : ILocalMessage;
