using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Backups;

/// <summary>The data that an incarnation retains for running backups. A pin expires, so a dead caller holds nothing back.</summary>
internal sealed class BackupPins(IReplicaIncarnation incarnation, ReplicaSnapshots snapshots, ReplicaFeed feed, ReplicaTables tables)
{
    private const int MaxPins = 16;

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<BackupPin> _pins = [];

    // A member that was added before the group's first snapshot has the whole log, and no snapshot at all.
    private EntryId Start => snapshots.Latest?.Id ?? EntryId.Zero;

    /// <summary>True if a backup would include tables.</summary>
    public bool HasTables => snapshots.Latest is { } latest && TableMarker.Is(latest);

    public LogAncestry Ancestry => new(incarnation.Core.Lineage, incarnation.Forks.Forks);

    /// <summary>Returns the pin of a caller; null if it has none, or sends no id.</summary>
    public BackupPin? OfCaller(long id) => id == 0 ? null : _pins.Find(pin => pin.Caller == id);

    public BackupPin? Find(long number) => _pins.Find(pin => pin.Number == number);

    /// <summary>Returns the reason why the replica cannot pin its data at the moment; null if it can.</summary>
    public string? Obstacle(bool withEvents) =>
        incarnation.Core.Configuration is null ? "This replica is not a member of the group yet."
        : _pins.Count >= MaxPins ? $"This replica already serves {MaxPins} backups, which is the limit. Try again when one has ended."
        : incarnation.Core.LogBase.Index > Start.Index || (withEvents && feed.IsCounting) || (HasTables && tables.AreLoading)
            ? "This replica is still loading a snapshot. Try again, or take the backup on another node."
        : null;

    /// <summary>
    /// Returns true if another caller is copying the whole state to the same archive. A node that stops after such a copy may never release
    /// its pin, so a pin does not count once the archive has reached it.
    /// </summary>
    public bool IsCopiedByOther(ReadBackup request) =>
        request is { Archived: { } end, Id: not 0 }
        && _pins.Exists(pin => pin.Archive == end.Archive && !pin.IsIncrement && pin.Caller != request.Id
            && end.Last.Index < pin.Header.Last);

    /// <summary>
    /// Pins the entries that an archive lacks, or the whole state if this log does not continue the archive's. No replay can pass an
    /// acceptance of changed results, so the result is null until a snapshot covers it.
    /// </summary>
    public BackupPin? AddForArchive(ReadBackup request, ArchivePosition end, LogIndex last)
    {
        var (core, after) = (incarnation.Core, end.Last.Index);
        var continues = end.Group == core.Group && after >= core.LogBase.Index && !Contradicts(end, last);
        if (!continues || Replayable(after) is not { } entries)
            return Replayable(Start.Index) is null ? null : Add(request, last);

        // An earlier leader's clock may be ahead, and the time of a segment must not precede that of an entry in it.
        var header = new BackupHeader(
            new SnapshotMeta(core.Group, end.Last, core.Configuration!, after, end.ClusterTimeTicks, default, 0, 0), last,
            core.ClusterTimeTicksAt(last)!.Value, entries.Select(static entry => entry.UtcTicks).Append(_host.Now.UtcTicks).Max());
        var pin = new BackupPin(_host.Random.NextLong(), header, entries, [])
        {
            Caller = request.Id,
            PinnedIn = core.Term,
            LastEvent = feed.State.LastPublished,
            Archive = end.Archive,
            IsIncrement = true,
            Ancestry = new LogAncestry(LineageSince(end.Last.Term), Forks: []).Encode(),
        };
        _pins.Add(pin);
        Renew(pin);
        return pin;

        Entry[]? Replayable(LogIndex start)
        {
            var log = core.Read(start.Next, last, int.MaxValue).ToArray();
            return Array.Exists(log, static entry => Receipt.In(entry) is { Kind: ReceiptKind.Acceptance }) ? null : log;
        }
    }

    /// <summary>Pins the data up to an index, or up to the snapshot if that is newer. There must be no <see cref="Obstacle"/>.</summary>
    public BackupPin Add(ReadBackup request, LogIndex last)
    {
        var entries = incarnation.Core.Read(Start.Index.Next, last, int.MaxValue).ToArray();
        var snapshot = snapshots.Latest ?? InitialSnapshotFor(entries);
        var end = entries.LastOrDefault();
        var header = new BackupHeader(
            snapshot, end?.Index ?? snapshot.Id.Index, end?.ClusterTimeTicks ?? snapshot.ClusterTimeTicks, _host.Now.UtcTicks);

        // The feed's state is from between the snapshot and the last index. A restore rebuilds later chunks from the entries.
        var pin = new BackupPin(_host.Random.NextLong(), header, entries, request.WithEvents ? feed.State.Closed : [])
        {
            Caller = request.Id,
            Archive = request.Archived?.Archive,
            ContradictsArchive = request.Archived is { } archived && Contradicts(archived, last),
            Ancestry = Ancestry.Encode(),
            PinnedIn = incarnation.Core.Term,
            LastEvent = feed.State.LastPublished,
        };
        _pins.Add(pin);
        snapshots.Pinned.Add(snapshot);
        if (HasTables)
            tables.Actor.Tell(new PinTables(pin.Number, header.Last.Value), _host.Me);
        ProtectChunks(pin);
        Renew(pin);
        return pin;
    }

    public void Renew(BackupPin pin) => incarnation.Schedule(pin, _host.Settings.Backup.PinTimeout, () => Remove(pin));

    public void Remove(BackupPin pin)
    {
        if (!_pins.Remove(pin))
            return;
        _host.Timers.Cancel(pin);
        if (pin.IsIncrement)
            return;
        if (TableMarker.Is(pin.Header.Snapshot))
            tables.Actor.Tell(new UnpinTables(pin.Number), _host.Me);
        snapshots.Pinned.Remove(pin.Header.Snapshot);
        if (pin.Header.Snapshot != snapshots.Latest)
            snapshots.DeleteOlder();
        ProtectChunks(pin);
    }

    /// <summary>Of a trimmed entry, the log shows the election of its term, and an upper limit for its cluster time.</summary>
    private bool Contradicts(ArchivePosition end, LogIndex last)
    {
        var (core, index) = (incarnation.Core, end.Last.Index);
        return end.Group == core.Group && (index < core.LogBase.Index
            ? core.Lineage.Contradicts(new(end.Last, end.TermHash)) || end.ClusterTimeTicks > core.ClusterTimeTicksAt(core.LogBase.Index)
            : index > last || core.IdAt(index) != end.Last || core.ClusterTimeTicksAt(index) != end.ClusterTimeTicks);
    }

    private LogLineage LineageSince(Term term) =>
        LogLineage.TryCreate([.. incarnation.Core.Lineage.Starts.ToArray().Where(start => start.Id.Term >= term)])!;

    private SnapshotMeta InitialSnapshotFor(Entry[] entries)
    {
        var first = Array.Find(entries, static entry => entry.Kind == EntryKind.Configuration);
        var configuration = first is null ? null : ConfigurationCodec.TryDecode(first.Payload.Span);
        return SnapshotMeta.Founding(incarnation.Core.Group, configuration ?? incarnation.Core.Configuration!);
    }

    private void ProtectChunks(BackupPin changed)
    {
        if (changed.Chunks.Count > 0)
            feed.Pin(_pins.Min(static pin => pin.Chunks is [var first, ..] ? first.Number : (long?)null) ?? long.MaxValue);
    }
}
