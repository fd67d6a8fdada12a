namespace Akka.Smr.Aggregates.Model;

/// <summary>The events of aggregates are their history, so a region ignores the default retention limits of plain groups.</summary>
internal static class RegionRetention
{
    /// <summary>Removes each limit that was not set explicitly.</summary>
    public static GroupSettings UnlessSet(GroupSettings group) => group?.Feed is { } feed
        ? group with { Feed = feed with { IsUnlimitedByDefault = true } }
        : group!;
}
