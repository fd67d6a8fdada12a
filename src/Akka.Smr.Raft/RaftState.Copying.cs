using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft;

/// <summary>The entries that are known to be committed, the state of a standby, and that of the member from which it copies.</summary>
internal sealed partial class RaftState
{
    private LogIndex _copied;

    /// <summary>
    /// The index up to which the log holds committed entries. Unlike the commit index it survives a restart, because records store it.
    /// Invariant: from the commit index to the last log index.
    /// </summary>
    public LogIndex Copied
    {
        get => LogIndex.Max(_copied, Commit);
        set => _copied = LogIndex.Max(_copied, value);
    }

    /// <summary>The entry at <see cref="Copied"/>.</summary>
    public EntryFingerprint LastCommitted => Log.Lineage.FingerprintOf(new EntryId(Copied, Log.TermAt(Copied)!.Value));

    /// <summary>The evidence of a second history while it is being stored, and otherwise null; see <see cref="HaltedReplica"/>.</summary>
    public string? Conflict { get; set; }

    /// <summary>A committed entry up to which a standby may apply its log.</summary>
    public EntryId Released { get; set; }

    /// <summary>The index after which a standby still needs this member's entries, or null.</summary>
    public LogIndex? RetainedAfter { get; set; }

    /// <summary>Commits the copied entries that are released. A log that contains the released entry has all earlier ones (§3.5).</summary>
    public void CommitReleased()
    {
        if (Log.Contains(Released))
            Copied = Released.Index;
        CommitTo(LogIndex.Min(Copied, Released.Index));
    }

    /// <summary>
    /// Limits a compaction for a standby. The log must keep room to grow until the next snapshot, so that no command is ever refused for
    /// the standby's sake.
    /// </summary>
    private LogIndex RetainForStandby(LogIndex target) =>
        RetainedAfter is { } retained && retained >= Log.Base.Index && !NeedsLogSpace
            && Log.Bytes <= Math.Min(Options.MaxLogBytes / 2, Options.MaxLogBytes - (2 * Options.SnapshotAfterBytes))
            ? LogIndex.Min(target, retained)
            : target;
}
