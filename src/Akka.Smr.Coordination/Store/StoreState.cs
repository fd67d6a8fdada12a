using Akka.Smr.Coordination.Model;

namespace Akka.Smr.Coordination.Store;

/// <summary>The complete state of the store. Immutable: each command produces the next state.</summary>
internal sealed record StoreState
{
    /// <summary>The state before the first command. The first change creates revision 2, as in etcd.</summary>
    public static StoreState Initial { get; } = new();

    /// <summary>The last revision.</summary>
    public long Revision { get; init; } = 1;

    /// <summary>The oldest readable revision; 0 before the first compaction.</summary>
    public long Compacted { get; init; }

    /// <summary>The current keys.</summary>
    public KeyTree Keys { get; init; }

    /// <summary>The total size of the current keys and values.</summary>
    public long KeyBytes { get; init; }

    /// <summary>The changes from <see cref="Compacted"/> on.</summary>
    public History History { get; init; } = History.From(2);

    /// <summary>The revisions just before the history, for established watches. No command may read it.</summary>
    public CompactedTail Tail { get; init; } = CompactedTail.Empty;

    /// <summary>The limits on the history.</summary>
    public HistoryLimits Limits { get; init; } = HistoryLimits.Default;

    /// <summary>The sessions.</summary>
    public SessionTable Sessions { get; init; } = SessionTable.Empty;

    /// <summary>The users and roles of etcd's clients.</summary>
    public AccessTable Access { get; init; } = AccessTable.Empty;

    /// <summary>The spans that clients have cached.</summary>
    public CacheTable Caches { get; init; } = CacheTable.Empty;

    /// <summary>The parts of the commands that exceed one message.</summary>
    public StagedParts Staged { get; init; } = StagedParts.Empty;

    /// <summary>The last import from etcd; null if there was none.</summary>
    public Protos.ImportProgress? Import { get; init; }

    /// <summary>True while an import is in progress. Only it changes keys then, and no session ends.</summary>
    public bool IsImporting => Import is { Finished: false };

    /// <summary>The time at which the replicated timer that ends sessions fires; 0 if it is not set.</summary>
    public long TimerAt { get; init; }

    /// <summary>True if a recovery or restore has jumped to <see cref="Compacted"/>, which is readable but has no changes.</summary>
    public bool StartsWithJump => Compacted > 1 && History.First > Compacted;

    /// <summary>Returns an error if a revision cannot be read; otherwise null.</summary>
    public StoreError? Check(long revision) =>
        revision > Revision
            ? new StoreError(StoreError.FutureRevision, $"Revision {revision} does not exist yet: the latest revision is {Revision}.")
            : revision > 0 && revision < Compacted
                ? new StoreError(StoreError.Compacted, $"Revision {revision} is compacted: the oldest available revision is {Compacted}.")
            : null;

    /// <summary>Returns the keys within bounds as of a readable revision. Keys outside the bounds may reflect a later revision.</summary>
    public KeyTree KeysAt(long revision, in KeyBounds bounds)
    {
        var (undone, keys) = History.CheckpointFrom(revision) ?? (Revision, Keys);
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

    /// <summary>Discards the history before a revision.</summary>
    public StoreState Compact(long revision) =>
        this with { Compacted = revision, History = History.DropBefore(revision), Tail = Tail.Append(History, revision) };

    /// <summary>Trims the history to the limits.</summary>
    public StoreState Trim()
    {
        var history = Limits.Trim(History);
        return ReferenceEquals(history, History)
            ? this
            : this with { Compacted = history.First, History = history, Tail = Tail.Append(History, history.First) };
    }
}
