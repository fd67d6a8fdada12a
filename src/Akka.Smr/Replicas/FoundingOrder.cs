using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>Describes a group that is founded from the state of an earlier one.</summary>
/// <param name="Group">The new group's id.</param>
/// <param name="Configuration">Its initial configuration.</param>
/// <param name="Revision">See <see cref="RecoveryOptions.Revision"/>.</param>
internal sealed record FoundingOrder(GroupId Group, Raft.Membership.Configuration Configuration, long Revision)
{
    /// <summary>The group and stored state of a survivor; null to read the backup that the settings name.</summary>
    public (GroupId Group, RecoveredState State)? Survivor { get; init; }

    /// <inheritdoc cref="Protocol.Messages.RecoveryRequest.UpTo" />
    public EntryId? UpTo { get; init; }

    /// <inheritdoc cref="Protocol.Messages.RecoveryRequest.KeepsMissingEvents" />
    public bool KeepsMissingEvents { get; init; }

    /// <inheritdoc cref="KeptLog.PromotedSite" />
    public string PromotedSite { get; init; } = "";

    /// <summary>For a restore: the member with the lowest feature level, which must be able to read the restored state.</summary>
    public (string Name, int Level)? OldestMember { get; init; }
}

/// <summary>The log from which a group is founded.</summary>
/// <param name="Group">The group that wrote the log.</param>
/// <param name="Snapshot">The snapshot on which the entries build; null for a member that received the log from its first entry.</param>
/// <param name="Entries">The entries to apply.</param>
/// <param name="Highest">The highest index that is known to have been used, and the highest such term.</param>
internal sealed record FoundingSource(GroupId Group, SnapshotMeta? Snapshot, IEnumerable<Entry> Entries, EntryId Highest)
{
    /// <summary>The file that holds the snapshot and the events; null if this replica's store holds them.</summary>
    public BackupFile? Backup { get; init; }

    /// <summary>The receipts that follow <see cref="Entries"/>, and cover the last of them.</summary>
    public IEnumerable<Entry> LaterReceipts { get; init; } = [];

    /// <summary>
    /// Takes a survivor's whole stored log, because any of its entries may have been acknowledged, or a standby's log up to a cut. Throws
    /// <see cref="InvalidDataException"/> if the log does not have the cut.
    /// </summary>
    public static FoundingSource Of(GroupId group, RecoveredState state, EntryId? upTo)
    {
        var last = state.Entries.Count > 0 ? state.Entries[^1].Index : state.Snapshot?.Id.Index ?? default;
        if (upTo is { } cut && state.Snapshot?.Id != cut && !state.Entries.Any(entry => entry.Id == cut))
            throw new InvalidDataException($"Its log covers indexes {state.Snapshot?.Id.Index} to {last}, and lacks the cut at {cut}.");
        var entries = state.Entries.TakeWhile(entry => !(entry.Index > upTo?.Index));
        return new FoundingSource(group, state.Snapshot, entries, new EntryId(last, state.HardState.Term))
        {
            LaterReceipts = Receipt.After(upTo?.Index ?? last, state.Entries),
        };
    }

    /// <summary>Opens a backup. Throws <see cref="IOException"/> or <see cref="InvalidDataException"/> if it cannot be used.</summary>
    public static FoundingSource OfBackup(GroupSettings settings, RunningRestores restores)
    {
        var point = RestorePoint.Find(settings.RestoreFrom, settings.RestoreAtTime);
        var index = point.Index ?? (settings.RestoreAt == 0 ? null : settings.RestoreAt);
        var backup = (point with { Index = index }).Read(settings.Name, restores);
        var (snapshot, last) = (backup.Header.Snapshot, backup.Header.Last);
        var at = index ?? last.Value;
        if (at < snapshot.Id.Index.Value || at > last.Value)
        {
            throw new InvalidDataException(
                $"The backup covers indexes {snapshot.Id.Index} to {last}, but index {at} is to be restored. "
                + "Set restore-at to an index in that range.");
        }

        var entries = backup.Entries().TakeWhile(entry => entry.Index.Value <= at);
        return new FoundingSource(snapshot.Group, snapshot, entries, new EntryId(last, snapshot.Id.Term))
        {
            Backup = backup,
            LaterReceipts = Receipt.After(new LogIndex(at), backup.Entries(after: at).Concat(backup.LaterReceipts())),
        };
    }
}

/// <summary>From a <see cref="Recovery.SuccessorBuilder"/>: the new group's initial snapshot and its events are stored.</summary>
internal sealed record SuccessorBuilt(SnapshotMeta Snapshot) : ILocalMessage;

/// <summary>From a <see cref="Recovery.SuccessorBuilder"/>: it has failed, and has changed nothing that the journal refers to.</summary>
internal sealed record SuccessorNotBuilt(string Reason) : ILocalMessage;
