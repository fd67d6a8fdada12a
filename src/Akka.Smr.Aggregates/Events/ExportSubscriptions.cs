using System.Collections.Concurrent;
using Akka.Smr.Retries;

namespace Akka.Smr.Aggregates.Events;

/// <summary>Keeps the subscription of an export on each feed of its source, including shards that are added later. Thread-safe.</summary>
internal sealed class ExportSubscriptions(ExportSource source, string name)
{
    private readonly ConcurrentDictionary<int, long> _committed = [];

    // The released marks that every feed has committed. Until they or the feeds change, no request is needed.
    private volatile IReadOnlyList<ExportMark>? _settled;

    /// <summary>True to move back a subscription that the first call finds after its mark, as after a rebuild of the sink.</summary>
    public bool Rewinds { get; init; }

    /// <summary>Creates the missing subscriptions, and commits the marks. Returns false if no feed is available.</summary>
    public Task<bool> Advance(IReadOnlyList<ExportMark> marks, CancellationToken cancellation) => Advance(marks, marks, cancellation);

    /// <summary>The same, but commits only the released marks, which may be before the others.</summary>
    public async Task<bool> Advance(IReadOnlyList<ExportMark> marks, IReadOnlyList<ExportMark> released, CancellationToken cancellation)
    {
        var own = source.OwnOf(released);
        if (_settled?.SequenceEqual(own) == true && source.KnownFeeds()?.Keys.All(_committed.ContainsKey) == true)
            return true;
        try
        {
            var feeds = await source.Feeds(cancellation).ConfigureAwait(false);
            var reached = source.OwnOf(marks).ToDictionary(static mark => mark.Feed, static mark => mark.Sequence);
            var byFeed = own.ToDictionary(static mark => mark.Feed);
            await Task.WhenAll(feeds.Select(feed =>
                    Advance(feed.Key, feed.Value, reached.GetValueOrDefault(feed.Key), byFeed.GetValueOrDefault(feed.Key), cancellation)))
                .ConfigureAwait(false);
            _settled = feeds.Keys.All(number => _committed[number] >= byFeed.GetValueOrDefault(number).Sequence) ? own : null;
        }
        catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException)
        {
            // The next call tries again.
        }

        return !_committed.IsEmpty;
    }

    private async Task Advance(int number, SmrClient feed, long reached, ExportMark mark, CancellationToken cancellation)
    {
        if (!_committed.TryGetValue(number, out var committed))
        {
            committed = await Subscribe(feed, name, Rewinds ? reached : long.MaxValue, cancellation).ConfigureAwait(false);
            _committed[number] = committed;
        }

        // The mark may belong to a lost history, or to an earlier source of the same name.
        if (mark.Sequence > committed
            && await feed.NearestPosition(mark.Sequence, mark.Timestamp, cancellation).ConfigureAwait(false) == mark.Sequence
            && await feed.CommitEvents(name, mark.Sequence, cancellation).ConfigureAwait(false) is { IsDone: true } done)
            _committed[number] = done.Value;
    }

    /// <summary>Returns the position of a subscription. One that is missing, or after an offset, starts at the oldest event.</summary>
    public static async Task<long> Subscribe(SmrClient feed, string name, long atMost, CancellationToken cancellation)
    {
        // The reader reports trimmed events itself, if it needs them.
        var committed = (await feed.SubscribeWithoutProbe(name, cancellation).ConfigureAwait(false)).ValueOrThrow();
        if (committed <= atMost || committed < (await feed.ProbeFeed(cancellationToken: cancellation).ConfigureAwait(false)).First)
            return committed;
        (await feed.Unsubscribe(name, cancellation).ConfigureAwait(false)).ValueOrThrow();
        return (await feed.SubscribeWithoutProbe(name, cancellation).ConfigureAwait(false)).ValueOrThrow();
    }
}
