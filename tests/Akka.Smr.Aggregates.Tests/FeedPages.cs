using Akka.Smr.Aggregates.Events;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Tests;

internal static class FeedPages
{
    public static FeedPage With(this FeedPage page, RegionEvent read) =>
        page.With(read.Shard, new FeedEntry(read.Offset, 0, read.Happened, null));
}
