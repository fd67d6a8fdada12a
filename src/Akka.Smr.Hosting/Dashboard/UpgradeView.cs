using Akka.Smr.Model.Settings;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The versions and feature levels of a group, or of all groups of a region. The tool and the dashboard show its notes.</summary>
/// <param name="MinFeatureLevel">The lowest level of the groups; null if that of any group is unknown.</param>
/// <param name="MaxFeatureLevel">The highest level of the groups; null if that of any group is unknown.</param>
/// <param name="Notes">Sentences with the levels, versions and holds, the reasons why a level does not rise, and the objections.</param>
internal sealed record UpgradeView(int? MinFeatureLevel, int? MaxFeatureLevel, IReadOnlyList<string> Notes)
{
    private const int MaxNames = 8;
    private const int MaxObstacles = 3;
    private const int MaxObjections = 40;

    /// <summary>Summarizes groups, each given as the statuses of its members that answer.</summary>
    public static UpgradeView Of(IReadOnlyList<IReadOnlyList<GroupStatus>> groups)
    {
        var statuses = groups.SelectMany(static group => group).ToList();
        if (statuses.Count == 0)
            return new UpgradeView(null, null, []);
        var levels = groups.Select(LevelOf).Order().ToList();
        string[] notes =
        [
            DescribeLevels(levels), DescribeVersions(statuses), .. DescribeHolds(statuses, levels[^1]), .. DescribeObstacles(groups),
            .. DescribeObjections(statuses),
        ];
        return levels[0] == 0 ? new UpgradeView(null, null, notes) : new UpgradeView(levels[0], levels[^1], notes);
    }

    /// <summary>Lists distinct names in order, and only counts those after the first few.</summary>
    public static string Abbreviate(IEnumerable<string> names)
    {
        var all = names.Distinct().Order(StringComparer.Ordinal).ToList();
        return string.Join(", ", all.Take(MaxNames)) + (all.Count > MaxNames ? $" and {all.Count - MaxNames} more" : "");
    }

    // A level never falls, so a replica with a lower one lags.
    private static int LevelOf(IReadOnlyList<GroupStatus> group) =>
        group.Select(static status => status.FeatureLevel).DefaultIfEmpty().Max();

    private static string NodesOf(IEnumerable<GroupStatus> statuses) => Abbreviate(statuses.Select(static status => status.Node));

    private static string DescribeLevels(List<int> levels)
    {
        var parts = levels.CountBy(static level => level).Select(count => (count.Key == 0 ? "unknown" : FeatureLevels.Show(count.Key))
            + (count.Value < levels.Count ? $" in {count.Value} of {levels.Count} groups" : ""));
        return $"Feature level: {string.Join("; ", parts)}.";
    }

    private static string DescribeVersions(List<GroupStatus> statuses)
    {
        var parts = statuses.GroupBy(static status => status.Version).OrderBy(static same => same.Key, StringComparer.Ordinal)
            .Select(static same => $"{(same.Key.Length > 0 ? same.Key : "unknown")} on {NodesOf(same)}");
        return $"Version: {string.Join("; ", parts)}.";
    }

    // One shard above the hold rules out the rollback of its region, even if no member of that shard has the hold.
    private static IEnumerable<string> DescribeHolds(List<GroupStatus> statuses, int highestLevel) =>
        from status in statuses
        where status.HeldFeatureLevel > 0
        group status by status.HeldFeatureLevel into same
        orderby same.Key
        select same.Key < highestLevel
            ? $"{FeatureLevelHold.Path} on {NodesOf(same)} cannot lower a group that is already above level {same.Key}. "
                + $"A rollback to {FeatureLevels.ReleaseOf(same.Key)} is not possible."
            : $"Held at level {FeatureLevels.Show(same.Key)} by {NodesOf(same)}.";

    private static IEnumerable<string> DescribeObstacles(IReadOnlyList<IReadOnlyList<GroupStatus>> groups)
    {
        var obstacles = groups.Select(ObstacleOf).OfType<string>().Distinct().Order(StringComparer.Ordinal).ToList();
        return obstacles.Count > MaxObstacles
            ? obstacles.Take(MaxObstacles).Append("Other shards wait for other nodes. The status of each shard names them.")
            : obstacles;
    }

    private static IEnumerable<string> DescribeObjections(List<GroupStatus> statuses)
    {
        var all = statuses.SelectMany(static status => status.Objections).Distinct().Select(static text => $"Objection: {text}").ToList();
        return all.Count > MaxObjections ? all.Take(MaxObjections).Append("The status of each shard has its further objections.") : all;
    }

    // A deposed leader may still report its obstacle.
    private static string? ObstacleOf(IReadOnlyList<GroupStatus> group) =>
        group.Select(static status => status.VersionWarning).OfType<string>().FirstOrDefault()
        ?? group.MaxBy(static status => (status.Term, status.FormatWarning is not null))?.FormatWarning
        ?? DescribeEarlierReleases(group);

    // A leader of an earlier release knows of no higher level.
    private static string? DescribeEarlierReleases(IReadOnlyList<GroupStatus> group)
    {
        var level = LevelOf(group);
        var unable = NodesOf(group.Where(status => status.SupportedFeatureLevel < level));
        if (unable.Length > 0)
        {
            return $"The version on {unable} cannot read level {level}. Start {FeatureLevels.ReleaseOf(level)} there, and do not wipe the "
                + "storage.";
        }

        return group.Any(static status => status.SupportedFeatureLevel < FeatureLevels.Newest)
            ? "The level cannot rise until all nodes are upgraded."
            : null;
    }
}
