namespace Akka.Smr.Coordination.Keys;

/// <summary>What was asked for is so old that it is not kept any more. Read what there is now, and go on from its revision.</summary>
public sealed class RevisionCompactedException : Exception
{
    /// <summary>Says from where on there is history.</summary>
    /// <param name="firstRevision">See <see cref="FirstRevision"/>.</param>
    public RevisionCompactedException(long firstRevision)
        : base($"Revisions before {firstRevision} are compacted: read the keys as they are now, and go on from that revision.") =>
        FirstRevision = firstRevision;

    private RevisionCompactedException(long firstRevision, string message)
        : base(message) => FirstRevision = firstRevision;

    /// <summary>The first revision that is left. For a watch with previous values, the revision after the one that lacks them.</summary>
    public long FirstRevision { get; }

    internal static RevisionCompactedException OfPreviousValue(string key, long revision) => new(
        revision + 1,
        $"The value that the key \"{key}\" had before revision {revision} is compacted. " +
        $"List the keys again and watch from the list's revision, or watch without {nameof(WatchOptions.WithPrevious)}.");
}
