namespace Akka.Smr.Coordination.Keys;

/// <summary>What a watch tells.</summary>
public sealed record WatchOptions
{
    /// <summary>
    /// The first revision to tell of; 0 for what comes after the call. That is whatever this node writes after it, and what others write once the group has been
    /// asked how far it is. To miss nothing of theirs, list the keys and begin at the revision behind <see cref="KeyList.Revision"/>.
    /// </summary>
    public long FromRevision { get; init; }

    /// <summary>
    /// Includes the previous entry in each change. If that entry is compacted, the watch throws <see cref="RevisionCompactedException"/>.
    /// </summary>
    public bool WithPrevious { get; init; }
}
