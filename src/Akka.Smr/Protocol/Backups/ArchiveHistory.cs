namespace Akka.Smr.Protocol.Backups;

/// <summary>The segments of one history that lead to its newest one, and the times that they can restore.</summary>
internal sealed class ArchiveHistory
{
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

    /// <inheritdoc cref="ArchiveSegment.History" />
    public uint Id => Segments[0].History;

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

    /// <summary>Returns true if a whole state precedes a cut, and no segment between them is missing.</summary>
    public bool HasBase(ArchiveSegment cut, Func<IReadOnlyList<BackupArchive>> backups) =>
        Runs().First(run => run[^1].Number >= cut.Number) is var own
        && (own[0].Parent == ArchiveSegment.NoParent || FirstWithBase(own, backups()) <= cut.Number - own[0].Number);

    /// <summary>Returns the first readable cut; null if there is none.</summary>
    public SavedState? ReadStart() => StartOf(Segments);

    /// <summary>
    /// Returns the histories that have ended before a time, and of which this one may be a clone. Each was still archived after this one,
    /// or one that it continues, had begun.
    /// </summary>
    public List<ArchiveHistory> PossibleSources(List<ArchiveHistory> all, DateTimeOffset time)
    {
        var recorded = all.Count > 1 ? _folder.Overlaps() : [];
        return all.FindAll(source => source != this && source.Segments[^1].Time < time && all.Exists(clone =>
            (recorded.Contains(ArchiveFolder.OverlapName(source.Id, clone.Id)) || clone.HasRunBeside(source))
            && (clone == this || Continues(clone))));
    }

    /// <summary>Describes one of the <see cref="PossibleSources"/>, with the remedy.</summary>
    public string DescribeOverlap(ArchiveHistory source) =>
        $"The history {Id:x8} may be a clone's, because its cluster has archived at the same time as that of the history {source.Id:x8}. "
        + $"If it has replaced that cluster, as in a promotion, move the files {ArchiveSegment.PrefixOf(source.Id)}* out of the archive. "
        + $"If it is a clone, give it another backup.directory, and move the files {ArchiveSegment.PrefixOf(Id)}* instead.";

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

    /// <summary>Clocks that differ can feign an overlap. A tolerance for that would hide a clone.</summary>
    private bool HasRunBeside(ArchiveHistory source) =>
        source != this && source.Segments[0].Time < Segments[^1].Time
        && source.StartOf(source.Segments.FindAll(segment => segment.Time > Segments[0].Time)) is { } later
        && ReadStart()?.MayBeCloneOf(later) == true;

    private bool Continues(ArchiveHistory earlier) => earlier.Segments[0].Time < Segments[0].Time
        && ReadStart() is { } start && earlier.ReadStart()?.IsAncestorOf(start) == true;

    private SavedState? StartOf(List<ArchiveSegment> run) =>
        FirstCut(run, static _ => true).Cut is { } cut ? new SavedState(cut) : null;

    /// <summary>
    /// Finds the cut from which on all are readable and meet a condition. It is usually at the front, where retention leaves one segment
    /// before a backup. The steps grow, because a lifecycle rule may have moved thousands of old segments to cold storage.
    /// </summary>
    private (int Index, BackupManifest? Cut) FirstCut(List<ArchiveSegment> run, Func<BackupManifest, bool> holds)
    {
        var (low, high, found) = (0, run.Count, (BackupManifest?)null);
        while (low < high)
        {
            var probe = low + (Math.Min(low, high - low) / 2);
            if (_folder.ManifestOf(run[probe]) is { } cut && holds(cut))
                (high, found) = (probe, cut);
            else
                low = probe + 1;
        }

        return (high, found);
    }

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

        // The backup may have groups that a deployment has added, and that this history lacks.
        return BaseOf(run, backups) is { } oldest ? FirstCut(run, oldest.PrecedesWhereShared).Index : run.Count;
    }
}
