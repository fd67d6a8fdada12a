using Akka.Actor;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Replicas.Disks;

/// <summary>
/// Knows what a running replica has stored, and how each part is replaced. The log and the state are in memory, so only events and tables
/// need another member. Every remedy may be repeated.
/// </summary>
internal sealed class StorageRemedies(
    IReplicaIncarnation incarnation,
    JournalWriter writer,
    IActorRef store,
    ReplicaSnapshots snapshots,
    ReplicaFeed feed,
    ReplicaTables tables,
    DiskGuard disk)
{
    private const string RewriterName = "identity-rewriter";
    private const int ComparedCharacters = 60;

    private readonly ReplicaContext _host = incarnation.Host;

    /// <summary>The parts whose check would prove nothing, because they are still being loaded or copied.</summary>
    public StorageParts PartsBeingCopied =>
        (feed.IsCounting || _host.Health.MissingEvents > 0 ? StorageParts.Events : StorageParts.None)
        | (tables.AreUnusable || tables.StateAt is null ? StorageParts.Tables : StorageParts.None);

    // A witness installs the leader's snapshot without its data.
    private IEnumerable<SnapshotMeta> StoredSnapshots => incarnation.IsWitness ? []
        : snapshots.Kept.Older.Prepend(snapshots.Latest).OfType<SnapshotMeta>().Where(static snapshot => snapshot.Length > 0);

    public ScrubPlan PlanFor(StorageParts parts, bool sharesFolder) => new(
        incarnation.Self,
        parts.HasFlag(StorageParts.Own) ? parts : parts & ~PartsBeingCopied,
        [.. StoredSnapshots],
        feed.IsStarted ? feed.Actor : null,
        tables.AreInUse ? tables.Actor : null,
        sharesFolder);

    /// <summary>Returns false for a defect of a snapshot that was replaced during the read, possibly by an equal one.</summary>
    public bool IsCurrent(StorageDefect defect) =>
        defect.Snapshot is null || StoredSnapshots.Any(stored => ReferenceEquals(stored, defect.Snapshot));

    /// <summary>Returns this replica's defect in a journal file, or null. Its own read might come from the journal's cache.</summary>
    public StorageDefect? OwnJournalDefectOf(FolderFinding file) =>
        file.PersistenceId == JournalIds.Identity(_host.Settings) ? new(StorageParts.Identity, $"The storage id in {file.File} is corrupt.")
        : file.PersistenceId == JournalIds.Records(_host.Settings, incarnation.Self.Storage)
            ? new(StorageParts.Journal, $"Journal records in {file.File} are corrupt.")
        : null;

    /// <summary>A corrupt file may not reveal its id. Its folder's name begins like that id, with dashes for other characters.</summary>
    public bool MayBeOwnSnapshotFile(FolderFinding file) => file.IsSnapshot
        && $"smr-{_host.Settings.Name}-".Take(ComparedCharacters).Zip(Path.GetFileName(Path.GetDirectoryName(file.File)) ?? "")
            .All(static pair => pair.Second == (char.IsAsciiLetterOrDigit(pair.First) ? char.ToLowerInvariant(pair.First) : '-'));

    /// <summary>Stores the small records again that have no check of their own, because a start does not depend on them.</summary>
    public void RewriteUnchecked(CorruptFilesFound found)
    {
        if (_host.Settings.Repair && incarnation.Core.Configuration is not null && feed.IsStarted)
            feed.Actor.Tell(found, _host.Me);
    }

    /// <summary>Starts the remedies. That may end the incarnation.</summary>
    public void Apply(List<StorageDefect> defects)
    {
        if (defects.Count == 0)
            return;
        if (defects.SelectMany(static defect => defect.Files).ToList() is [_, ..] files)
            _host.Context.ActorSelection($"../{GroupPaths.Replica("")}*").Tell(new CorruptFilesFound(files), _host.Me);
        disk.Check();
        if (_host.Settings.Repair && defects.Exists(MayBeInSharedRecord))
            RewriteSharedRecords();
        foreach (var defect in defects.TakeWhile(_ => _host.Settings.Repair && !incarnation.HasEnded))
            Apply(defect);
    }

    private static bool MayBeInSharedRecord(StorageDefect defect) =>
        defect.Part is StorageParts.Records or StorageParts.Marks || defect.Files.Any(static file => file.IsSnapshot);

    private void RewriteSharedRecords()
    {
        var system = _host.Context.System;
        var keepers = NodeRecords.Of(system).All.Select(static record => record.Keeper);
        foreach (var keeper in keepers.Concat(SharedHighWaterMarkStores.All(system)))
            keeper.Tell(new RewriteRecord(), _host.Me);
    }

    // The feed fetches events by itself, and the embedded journal replaces a file once no live event in it is corrupt.
    private void Apply(StorageDefect defect)
    {
        switch (defect)
        {
            case { Part: StorageParts.Identity } when _host.Context.Child(RewriterName).IsNobody():
                _host.Context.ActorOnSameDispatcher(IdentityRewriter.Props(_host.Settings, incarnation.Self), RewriterName);
                break;
            case { Part: StorageParts.Journal or StorageParts.Marks }:
                // New high-water marks follow every record.
                writer.Rewrite();
                break;
            case { Part: StorageParts.Records } when incarnation.Core.Configuration is not null:
                DurablePlugins.Of(_host.Context.System).SnapshotStore(_host.Settings)
                    .Tell(StorageOwnerRegistry.RegistrationRequest(_host.Settings, _host.Context.System), ActorRefs.Nobody);
                break;
            case { Part: StorageParts.SnapshotList }:
                store.Tell(new RewriteSnapshotList(), _host.Me);
                break;
            case { Snapshot: { } latest } when latest == snapshots.Latest:
                store.Tell(new AllowSnapshotReplacement(latest.Transfer), _host.Me);
                incarnation.Step(Input.SnapshotDamaged(latest.Transfer));
                break;
            case { Snapshot: { } older }:
                snapshots.Kept.DropBefore(older.Id.Index.Next);
                snapshots.DeleteOlder();
                break;
            case { Part: StorageParts.Tables } when MayReplaceTables():
                tables.Fail(defect.Cause ?? defect.Text, isCorrupt: true);
                break;
        }
    }

    /// <summary>
    /// The replica serves nothing during the copy, so it keeps its intact rows until it has a source. It also reads its other parts again,
    /// so those must be repaired first.
    /// </summary>
    private bool MayReplaceTables() =>
        (_host.Health.Storage.Scrubs.DefectiveParts & ~(StorageParts.Events | StorageParts.Folder)) == StorageParts.Tables
        && (incarnation.CopySource is not null || (incarnation.Role == RoleKind.Follower && incarnation.Core.Leader != Identity.None));
}
