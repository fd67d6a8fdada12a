using Akka.Configuration;

namespace Akka.Smr.Aggregates.Model;

/// <summary>The events of aggregates are their history, so a region ignores the default retention limits of plain groups.</summary>
internal static class RegionRetention
{
    /// <summary>Removes the limits from settings that were created in code without a <see cref="GroupSettings.Feed"/>.</summary>
    public static GroupSettings UnlessSet(GroupSettings group) => ReferenceEquals(group?.Feed, FeedOptions.Unset)
        ? group with { Feed = new FeedOptions { MaxBytes = 0, MaxAge = TimeSpan.Zero } }
        : group!;

    /// <summary>Removes each limit that the region's section does not set and that has the default value of plain groups.</summary>
    public static GroupSettings UnlessSet(GroupSettings group, Config region)
    {
        var feed = group.Feed;
        if (feed.MaxBytes == FeedOptions.Unset.MaxBytes && !region.HasPath("group.feed.max-bytes"))
            feed = feed with { MaxBytes = 0 };
        if (feed.MaxAge == FeedOptions.Unset.MaxAge && !region.HasPath("group.feed.max-age"))
            feed = feed with { MaxAge = TimeSpan.Zero };
        return group with { Feed = feed };
    }
}
