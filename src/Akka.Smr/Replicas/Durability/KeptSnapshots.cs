using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Replicas.Durability;

/// <summary>
/// The snapshots of one incarnation from which historical states can be rebuilt: the newest, and older ones as long as the log still holds
/// all entries after them. With <c>past-entries</c> off, the only older one kept is the initial snapshot, which is empty and costs nothing.
/// </summary>
/// <param name="settings">The settings that determine how much history is kept.</param>
/// <param name="newest">The snapshot that the journal refers to.</param>
internal sealed class KeptSnapshots(GroupSettings settings, SnapshotMeta? newest)
{
    private readonly List<SnapshotMeta> _older = [];
    private SnapshotMeta? _newest = newest;

    /// <summary>All snapshots except the newest, oldest first.</summary>
    public IReadOnlyList<SnapshotMeta> Older => _older;

    /// <summary>The index of the oldest state that can be rebuilt; null before the group is bootstrapped.</summary>
    public LogIndex? First => (_older.Count > 0 ? _older[0] : _newest)?.Id.Index;

    /// <summary>Returns Raft options that retain enough log to rebuild every state in the configured history from a snapshot.</summary>
    public static RaftOptions OptionsFor(GroupSettings settings) => settings.PastEntries == 0 ? settings.Raft : settings.Raft with
    {
        TrailingEntries = (int)Math.Min(
            int.MaxValue, Math.Max(settings.Raft.TrailingEntries, settings.PastEntries + settings.Raft.SnapshotAfterEntries)),
        TrailingBytes = Math.Max(settings.Raft.TrailingBytes, settings.Raft.MaxLogBytes / 2),
    };

    /// <summary>Adds a new latest snapshot.</summary>
    public void Add(SnapshotMeta snapshot)
    {
        if (_newest is { } former && former.Id != snapshot.Id && (settings.PastEntries > 0 || former.Length == 0))
            _older.Add(former);
        _newest = snapshot;
        Thin(snapshot);
    }

    /// <summary>Drops the snapshots that are older than the log's base, the index after which the log starts.</summary>
    public void DropBefore(LogIndex logBase) => _older.RemoveAll(snapshot => snapshot.Id.Index < logBase);

    /// <summary>Returns the latest snapshot at or before an index; null if there is none.</summary>
    public SnapshotMeta? Before(LogIndex index) =>
        _newest is { } present && present.Id.Index <= index ? present : _older.FindLast(snapshot => snapshot.Id.Index <= index);

    /// <summary>Thins out snapshots that were taken more often than the snapshot interval requires. One per interval is enough.</summary>
    private void Thin(SnapshotMeta last)
    {
        for (var i = _older.Count - 1; i > 0; i--)
        {
            var next = i + 1 < _older.Count ? _older[i + 1] : last;
            if (next.Id.Index.Value - _older[i - 1].Id.Index.Value <= settings.Raft.SnapshotAfterEntries)
                _older.RemoveAt(i);
        }
    }
}
