using Akka.Smr.Model.Settings;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// Looks for the state of a time in an archive. A cluster has one history for each set of groups and regions that one of its nodes has run.
/// Such histories overlap during a rolling update, and pause and resume with a rollback or a slow start. Only those of different clusters
/// make a time ambiguous.
/// </summary>
internal sealed class ArchiveSearch(ArchiveFolder folder, DateTimeOffset time)
{
    private const int MaxListedRanges = 4;
    private const string PassedTwice = "the leaders' clocks have passed it twice";

    private readonly List<ArchiveHistory> _histories = ArchiveHistory.AllIn(folder);
    private readonly Dictionary<ArchiveSegment, SavedState?> _states = [];
    private readonly List<string> _unreadable = [];

    private List<BackupArchive> Backups => field ??= folder.Backups(_unreadable);

    /// <summary>Throws <see cref="InvalidDataException"/> if the time cannot be restored.</summary>
    public RestorePoint Find()
    {
        var begun = _histories.Where(history => history.Segments.Exists(IsReached)).Select(PlaceIn).ToList();
        var spanning = begun.FindAll(static place => place.Next is not null);
        var found = MostComplete(spanning.FindAll(IsCovered)) ?? MostComplete(begun.FindAll(IsContinuedElsewhere));
        var place = found ?? spanning.FirstOrDefault() ?? throw NotCovered();
        if (spanning.Exists(other => other != place && !IsSameCluster(place, other)))
            throw Ambiguous("several histories were archived then", spanning.Union([place]).Select(static each => each.Cut));

        var (history, cut, _) = place;
        if (history.Segments.FindIndex(segment => !IsReached(segment)) is >= 0 and var later && history.Segments[later].Number < cut.Number)
            throw Ambiguous(PassedTwice, [history.Segments[Math.Max(0, later - 1)], cut]);
        if (history.PossibleSources(_histories, time) is [.., var source])
            throw Ambiguous("two clusters have shared the archive", [source.Segments[^1], cut], $" {history.DescribeOverlap(source)}");
        return found is null ? throw NotCovered() : Open(found);
    }

    private bool IsReached(ArchiveSegment segment) => segment.Time <= time;

    private Place PlaceIn(ArchiveHistory history)
    {
        var at = history.Segments.FindLastIndex(IsReached);
        var cut = history.Segments[at];

        // After a clock has gone back, the later time precedes the cut.
        var next = cut.Time == time ? cut : history.Segments.ElementAtOrDefault(at + 1) ?? history.Segments.Find(one => one.Time >= time);
        return new Place(history, cut, next);
    }

    private SavedState? StateOf(ArchiveSegment segment) => _states.TryGetValue(segment, out var state)
        ? state
        : _states[segment] = folder.ManifestOf(segment) is { } manifest ? new SavedState(manifest) : null;

    private bool HasBase(Place place) => place.History.HasBase(place.Cut, () => Backups);

    private bool IsCovered(Place place) =>
        (place.Next == place.Cut || (place.Next!.Continues(place.Cut) && !place.Next.FollowsGap)) && HasBase(place);

    /// <summary>Returns true if the cluster's next cut is in another history, and is as near as one without a gap must be.</summary>
    private bool IsContinuedElsewhere(Place place) =>
        folder.IsOfCluster && StateOf(place.Cut) is { } cut
        && _histories.Exists(other => other != place.History && other.Segments.Find(segment => !IsReached(segment)) is { } next
            && StateOf(next) is { Manifest.ArchiveIntervalTicks: var interval } following
            && cut.Manifest.StandsFor(next.Time, new TimeSpan(interval)) && cut.IsOfSameCluster(following))
        && HasBase(place);

    /// <summary>An unreadable cut comes first, because a restore must not silently get fewer parts than were archived.</summary>
    private Place? MostComplete(List<Place> places) => places.Count < 2
        ? places.FirstOrDefault()
        : places.MaxBy(place => (StateOf(place.Cut)?.Manifest.Parts().Count ?? int.MaxValue, place.Cut.Time, place.History.Id));

    private bool IsSameCluster(Place one, Place other) =>
        folder.IsOfCluster && StatesAround(one).All(own => StatesAround(other).All(own.IsOfSameCluster));

    private IEnumerable<SavedState> StatesAround(Place place) =>
        new[] { StateOf(place.Cut), StateOf(place.Next ?? place.Cut) }.OfType<SavedState>();

    private RestorePoint Open(Place place)
    {
        var (_, cut, next) = place;
        var point = new RestorePoint(folder.LocationOf(cut), folder.Open(cut)) { Time = cut.Time };
        if (next is null || next == cut || point.File.Manifest.Region is not null)
            return point;

        // Every prefix of a single log is consistent, so the time need not be that of a cut.
        var (following, index, isPassed) = (folder.Open(next), (long?)null, false);
        foreach (var entry in following.Group("").Entries())
        {
            if (entry.UtcTicks > time.UtcTicks)
                isPassed = true;
            else
                index = isPassed ? throw Ambiguous(PassedTwice, [cut, next]) : entry.Index.Value;
        }

        return (index is null ? point : new RestorePoint(folder.LocationOf(next), following) { Index = index }) with { Time = time };
    }

    private InvalidDataException Ambiguous(string cause, IEnumerable<ArchiveSegment> candidates, string advice = "") => new(
        $"The time {Timestamps.Show(time)} is ambiguous, because {cause}. Examine these segments with smr entries, and name one in "
        + $"restore-from, without a time: {string.Join(", ", candidates.Select(folder.LocationOf))}.{advice}");

    private InvalidDataException NotCovered() =>
        new(DescribeMiss([.. _histories.SelectMany(history => history.Ranges(Backups))]) + ArchiveFolder.DescribeUnreadable(_unreadable));

    private string DescribeMiss(List<(ArchiveSegment First, ArchiveSegment Last)> ranges)
    {
        if (ranges.Count == 0)
            return $"The archive is empty, or lacks the backups that its segments continue. {ArchiveFolder.Naming}";
        var place = ranges.TrueForAll(range => range.Last.Time < time) ? "after the end of"
            : ranges.TrueForAll(range => range.First.Time > time) ? "before the start of"
            : "in a gap of";
        var nearest = ranges.OrderBy(range => Math.Max((range.First.Time - time).Ticks, (time - range.Last.Time).Ticks))
            .Take(MaxListedRanges).OrderBy(static range => range.First.Time)
            .Select(static range => $"from {Timestamps.Show(range.First.Time)} to {Timestamps.Show(range.Last.Time)}");
        return $"The time {Timestamps.Show(time)} is {place} the archive. Set restore-at to a time {string.Join(", or ", nearest)}.";
    }

    /// <summary>The last cut of a history up to the time, and the first from the time on, which is null if the history has ended.</summary>
    private sealed record Place(ArchiveHistory History, ArchiveSegment Cut, ArchiveSegment? Next);
}
