namespace Akka.Smr.Protocol.Backups;

/// <summary>The segments of one history that lead to its newest one, and the times that they can restore.</summary>
internal sealed class ArchiveHistory
{
    // Clocks that differ can make a restored cluster seem to begin before the end of the old one.
    private const int MaxSkewInSegments = 10;

    private readonly ArchiveFolder _folder;

    private ArchiveHistory(ArchiveFolder folder, IEnumerable<ArchiveSegment> segments)
    {
        _folder = folder;
        foreach (var rivals in segments.GroupBy(static segment => segment.Number).Reverse())
            Segments.Add(rivals.FirstOrDefault(rival => Segments is [.., var child] && child.Continues(rival)) ?? rivals.Last());
        Segments.Reverse();
    }

    /// <summary>The segments in order, without those that a node wrote at the same time as another and that none continues.</summary>
    public List<ArchiveSegment> Segments { get; } = [];

    /// <summary>The segments whose parents are missing, although earlier segments exist.</summary>
    public IEnumerable<ArchiveSegment> Orphans =>
        Runs().Skip(1).Select(static run => run[0]).Where(static first => first.Parent != ArchiveSegment.NoParent);

    /// <summary>Returns the histories of an archive, by the time of their ends.</summary>
    public static List<ArchiveHistory> AllIn(ArchiveFolder folder) =>
    [
        .. folder.Segments().GroupBy(static segment => segment.History).Select(segments => new ArchiveHistory(folder, segments))
            .OrderBy(static history => history.Segments[^1].Time),
    ];

    /// <summary>Returns true if a deleted file keeps all further increments of a history from being restored.</summary>
    public static bool IsBroken(ArchiveFolder folder, uint history) =>
        new ArchiveHistory(folder, folder.Segments(ArchiveSegment.PrefixOf(history))) is var all
        && (all.Runs() is not [.., var run] || (run[0].Parent != ArchiveSegment.NoParent && all.BaseOf(run, folder.Backups()) is null));

    /// <summary>Returns the ranges of cuts between which every time can be restored, given the schedule's backups.</summary>
    public List<(ArchiveSegment First, ArchiveSegment Last)> Ranges(IReadOnlyList<BackupArchive> backups) =>
    [
        .. Runs().SelectMany(run => Split(run.Skip(FirstWithBase(run, backups)), static (_, next) => next.FollowsGap))
            .Select(static range => (range[0], range[^1])),
    ];

    /// <summary>Returns the first readable cut; null if there is none.</summary>
    public SavedState? ReadStart() => StartOf(Segments);

    /// <summary>Returns true if this history may be that of a clone, which has archived beside another and then outlived it.</summary>
    public bool HasOutlived(ArchiveHistory other, DateTimeOffset time) =>
        other.Segments[^1].Time < time && other.Segments.Count(segment => segment.Time > Segments[0].Time) > MaxSkewInSegments
        && other.ReadStart() is { } source && ReadStart()?.MayBeCloneOf(source) == true;

    private static List<List<ArchiveSegment>> Split(IEnumerable<ArchiveSegment> all, Func<ArchiveSegment, ArchiveSegment, bool> isBreak)
    {
        var parts = new List<List<ArchiveSegment>>();
        foreach (var segment in all)
        {
            if (parts.Count == 0 || isBreak(parts[^1][^1], segment))
                parts.Add([]);
            parts[^1].Add(segment);
        }

        return parts;
    }

    private SavedState? StartOf(List<ArchiveSegment> run) =>
        run.Select(_folder.ManifestOf).OfType<BackupManifest>().Select(static cut => new SavedState(cut)).FirstOrDefault();

    private List<List<ArchiveSegment>> Runs() => Split(Segments, static (previous, next) => !next.Continues(previous));

    /// <summary>A run without its first parent can be restored from the oldest backup that was taken during the run.</summary>
    private BackupManifest? BaseOf(List<ArchiveSegment> run, IReadOnlyList<BackupArchive> backups)
    {
        var start = StartOf(run);
        return backups.FirstOrDefault(backup => start?.IsAncestorOf(new SavedState(backup.Manifest)) == true)?.Manifest;
    }

    private int FirstWithBase(List<ArchiveSegment> run, IReadOnlyList<BackupArchive> backups)
    {
        if (run[0].Parent == ArchiveSegment.NoParent)
            return 0;
        if (BaseOf(run, backups) is not { } oldest)
            return run.Count;

        // The search starts at the front, because retention leaves one segment before the backup.
        return run.TakeWhile(segment => _folder.ManifestOf(segment) is not { } cut || !oldest.Precedes(cut)).Count();
    }
}
