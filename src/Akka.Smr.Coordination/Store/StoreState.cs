using Akka.Smr.Coordination.Model;

namespace Akka.Smr.Coordination.Store;

/// <summary>All that the store knows. It never changes: a command makes the next one of it.</summary>
internal sealed record StoreState
{
    /// <summary>Before the first command. The first change makes revision 2, as in etcd.</summary>
    public static StoreState Initial { get; } = new();

    /// <summary>The last revision.</summary>
    public long Revision { get; init; } = 1;

    /// <summary>The first revision that can still be read; 0 before the first compaction.</summary>
    public long Compacted { get; init; }

    /// <summary>The keys as they are.</summary>
    public KeyTree Keys { get; init; }

    /// <summary>Of all keys and values as they are.</summary>
    public long KeyBytes { get; init; }

    /// <summary>What has changed, from <see cref="Compacted"/> on.</summary>
    public History History { get; init; } = History.From(2);

    /// <summary>The revisions just before the history, for established watches. No command may read it.</summary>
    public CompactedTail Tail { get; init; } = CompactedTail.Empty;

    /// <summary>How long the history may become.</summary>
    public HistoryLimits Limits { get; init; } = HistoryLimits.Default;

    /// <summary>The sessions.</summary>
    public SessionTable Sessions { get; init; } = SessionTable.Empty;

    /// <summary>What clients have cached.</summary>
    public CacheTable Caches { get; init; } = CacheTable.Empty;

    /// <summary>When the group's timer goes off, by which sessions end; 0 if it is not set.</summary>
    public long TimerAt { get; init; }

    /// <summary>Why a revision can't be read; null if it can.</summary>
    public StoreError? Check(long revision) =>
        revision > Revision ? new StoreError(StoreError.FutureRevision, $"Revision {revision} has not been yet: the last one is {Revision}.")
            : revision > 0 && revision < Compacted ? new StoreError(StoreError.Compacted, $"Revision {revision} is compacted: the first one that is left is {Compacted}.")
            : null;

    /// <summary>The keys within bounds as they were at a revision that can be read; those outside are as they were then or later.</summary>
    public KeyTree KeysAt(long revision, in KeyBounds bounds)
    {
        var (undone, keys) = History.LandmarkFrom(revision) ?? (Revision, Keys);
        for (; undone > revision; undone--)
        {
            foreach (var change in History[undone])
            {
                if (bounds.Contains(change.Kv.Key))
                    keys = change.PrevKv is { } before ? keys.Set(before) : keys.Remove(change.Kv.Key);
            }
        }

        return keys;
    }

    /// <summary>Without what is older than a revision.</summary>
    public StoreState Compact(long revision) =>
        this with { Compacted = revision, History = History.DropBefore(revision), Tail = Tail.Append(History, revision) };

    /// <summary>With its history within the limits.</summary>
    public StoreState Trim()
    {
        var history = Limits.Trim(History);
        return ReferenceEquals(history, History)
            ? this
            : this with { Compacted = history.First, History = history, Tail = Tail.Append(History, history.First) };
    }
}
