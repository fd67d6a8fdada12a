namespace Akka.Smr.Coordination.Keys;

/// <summary>Thrown when the requested revision is no longer retained. Read the current keys and continue from their revision.</summary>
public sealed class RevisionCompactedException : Exception
{
    /// <summary>Creates the exception for the oldest retained revision.</summary>
    /// <param name="firstRevision">See <see cref="FirstRevision"/>.</param>
    public RevisionCompactedException(long firstRevision)
        : base($"Revisions before {firstRevision} are compacted: read the current keys and continue from their revision.") =>
        FirstRevision = firstRevision;

    private RevisionCompactedException(long firstRevision, string message)
        : base(message) => FirstRevision = firstRevision;

    /// <summary>The oldest retained revision. For a watch with previous values, the revision after the one that lacks them.</summary>
    public long FirstRevision { get; }

    internal static RevisionCompactedException OfPreviousValue(string key, long revision) => new(
        revision + 1,
        $"The value that the key \"{key}\" had before revision {revision} is compacted. " +
        $"List the keys again and watch from the list's revision, or watch without {nameof(WatchOptions.WithPrevious)}.");
}
