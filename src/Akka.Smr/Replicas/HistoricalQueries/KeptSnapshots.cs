using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Replicas.HistoricalQueries;

/// <summary>
/// The snapshots of one life from which past states can be made: the newest, and older ones as long as the log begins no later than behind
/// them. Of those only the founding, which has no bytes, is kept for nothing.
/// </summary>
/// <param name="settings">How far back states are wanted.</param>
/// <param name="newest">What the journal points to.</param>
internal sealed class KeptSnapshots(GroupSettings settings, SnapshotMeta? newest)
{
    private readonly List<SnapshotMeta> _older = [];
    private SnapshotMeta? _newest = newest;

    /// <summary>All but the newest, the oldest first.</summary>
    public IReadOnlyList<SnapshotMeta> Older => _older;

    /// <summary>The index of the first state that can be made; null before the group is founded.</summary>
    public LogIndex? First => (_older.Count > 0 ? _older[0] : _newest)?.Id.Index;

    /// <summary>The core's options, by which its log reaches back to a snapshot from which each of the wanted states can be made.</summary>
    public static RaftOptions OptionsFor(GroupSettings settings) => settings.PastEntries == 0 ? settings.Raft : settings.Raft with
    {
        TrailingEntries = (int)Math.Min(int.MaxValue, Math.Max(settings.Raft.TrailingEntries, settings.PastEntries + settings.Raft.SnapshotAfterEntries)),
        TrailingBytes = Math.Max(settings.Raft.TrailingBytes, settings.Raft.MaxLogBytes / 2),
    };

    /// <summary>Another one is the newest.</summary>
    public void Add(SnapshotMeta snapshot)
    {
        if (_newest is { } former && former.Id != snapshot.Id && (settings.PastEntries > 0 || former.Length == 0))
            _older.Add(former);
        _newest = snapshot;
        Thin(snapshot);
    }

    /// <summary>The log begins behind this index.</summary>
    public void Forget(LogIndex logBase) => _older.RemoveAll(snapshot => snapshot.Id.Index < logBase);

    /// <summary>The last one that covers nothing after an index; null for none.</summary>
    public SnapshotMeta? Before(LogIndex index) =>
        _newest is { } present && present.Id.Index <= index ? present : _older.FindLast(snapshot => snapshot.Id.Index <= index);

    /// <summary>Where snapshots are taken more often than the log's length demands, one in such a length will do.</summary>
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
