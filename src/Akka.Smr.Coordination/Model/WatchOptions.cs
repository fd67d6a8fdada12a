namespace Akka.Smr.Coordination.Keys;

/// <summary>Options for a watch.</summary>
public sealed record WatchOptions
{
    /// <summary>
    /// The first revision to deliver; 0 for the changes after the call. With 0, the watch delivers everything that this node writes after
    /// the call, and what other nodes write once the group's current revision has been read. To miss none of their writes, list the keys
    /// and start at the revision after <see cref="KeyList.Revision"/>.
    /// </summary>
    public long FromRevision { get; init; }

    /// <summary>
    /// Includes the previous entry in each change. If that entry is compacted, the watch throws <see cref="RevisionCompactedException"/>.
    /// </summary>
    public bool WithPrevious { get; init; }
}
