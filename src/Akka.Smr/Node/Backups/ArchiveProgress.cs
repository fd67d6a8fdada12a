using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Runtime;

namespace Akka.Smr.Node.Backups;

/// <summary>The writer of the newest segment, as far as a node knows.</summary>
internal enum SegmentSource
{
    /// <summary>No leader remembers the cut, as after a restart.</summary>
    Unknown,
    ThisNode,
    ThisCluster,

    /// <summary>A cluster with the same group ids, so one of the two runs on copied volumes.</summary>
    OtherCluster,
}

/// <summary>One node's view of the end of an archive.</summary>
/// <param name="Head">The newest segment; null for none.</param>
/// <param name="SeenAt">The monotonic time at which the node last found or wrote a segment that may be its cluster's.</param>
/// <param name="Writer">The writer of the newest segment.</param>
internal sealed record ArchiveProgress(ArchiveSegment? Head, TimeSpan SeenAt, SegmentSource Writer = SegmentSource.Unknown) : ILocalMessage
{
    /// <summary>The failure of the last check.</summary>
    public string? Failure { get; init; }

    /// <summary>The manifest of <see cref="Head"/>, once it has been read.</summary>
    public BackupManifest? Cut { get; init; }

    /// <summary>The monotonic time at which the node last found that the archive had all entries; null if it never has.</summary>
    public TimeSpan? IdleAt { get; init; }

    /// <summary>The leaders' terms, and the number of the first segment of an unknown writer that was listed in those terms.</summary>
    private (string Terms, long Number)? FirstUnknown { get; init; }

    /// <summary>A cut with a time in the future must not hide that no other has followed it.</summary>
    public TimeSpan LagAt(ITimeProvider clock)
    {
        var sinceCut = Math.Max((clock.MonotonicClock - SeenAt).Ticks, (clock.Now - Head?.Time)?.Ticks ?? 0);
        return new TimeSpan(Math.Min(sinceCut, (clock.MonotonicClock - IdleAt)?.Ticks ?? long.MaxValue));
    }

    /// <summary>Judges a segment of another node, by what the leaders have said before and after the listing that found it.</summary>
    public ArchiveProgress OnFound(ArchiveSegment head, ArchiveIdentity before, ArchiveIdentity after, TimeSpan now)
    {
        if (after.HasServed)
            return new ArchiveProgress(head, now, SegmentSource.ThisCluster) { IdleAt = IdleAt };

        // The cut of the next segment may have preceded these leaders, but any later cut of this cluster has involved them.
        var hasAdvanced = head.History == Head?.History && head.Number >= Head.Number;
        var first = hasAdvanced && FirstUnknown?.Terms == after.Terms ? FirstUnknown.Value : (before.Terms, head.Number);
        return (hasAdvanced && Writer == SegmentSource.OtherCluster) || head.Number > first.Number + 1
            ? new ArchiveProgress(head, SeenAt, SegmentSource.OtherCluster)
            : new ArchiveProgress(head, now) { FirstUnknown = first };
    }
}
