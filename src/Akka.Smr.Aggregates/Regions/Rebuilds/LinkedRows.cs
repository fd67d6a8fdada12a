#pragma warning disable RS0030 // The shards of a node share the table, and call it from their own threads.

using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Histories;

namespace Akka.Smr.Aggregates.Regions.Rebuilds;

/// <summary>
/// Reads the events of single aggregates for a rebuild, along their links. A long walk outlasts the command that has begun it, and later
/// commands add only the newer events. Thread-safe.
/// </summary>
internal sealed class LinkedRows(ShardFeeds feeds)
{
    // Several times the number of aggregates that one caller rebuilds at once.
    private const int MaxWalks = 64;
    private const int MaxKeptBytes = 1 << 20;

    private readonly Lock _gate = new();

    // By id, the least recently used first.
    private readonly OrderedDictionary<string, Walk> _walks = new(StringComparer.Ordinal);

    public bool IsReading(string id)
    {
        lock (_gate)
            return _walks.GetValueOrDefault(id) is { Reading.IsCompleted: false };
    }

    /// <summary>Returns the retained events of an aggregate that exists, numbered from 1. A cancellation does not end the walk.</summary>
    public async Task<HistoryRows> RowsOf(string id, EventLocation location, CancellationToken cancellationToken)
    {
        var walk = Continue(id, location);
        if (await walk.Reading.WaitAsync(cancellationToken).ConfigureAwait(false) is { } failure)
            throw failure;
        return new HistoryRows(walk.Events.Count, after => After(id, walk.Events, after, cancellationToken));
    }

    private Walk Continue(string id, EventLocation location)
    {
        var version = location.Version;
        lock (_gate)
        {
            _walks.Remove(id, out var known);
            var isUsable = known is { Reading: { IsCompletedSuccessfully: true, Result: null } }
                && known.Version.Incarnation == version.Incarnation && known.Version.Sequence <= version.Sequence;
            var events = isUsable ? known!.Events : new EventSequence(feeds, id, MaxKeptBytes);
            var walk = new Walk(version, events, Read(events, new EventWalk(feeds, id, location, isUsable ? known!.Version.Sequence : 0)));
            if (_walks.Count == MaxWalks)
                _walks.RemoveAt(0);
            _walks.Add(id, walk);
            return walk;
        }
    }

    /// <summary>Returns a failure instead of throwing it, because no caller may be waiting.</summary>
    private static async Task<AkkaException?> Read(EventSequence events, EventWalk walk)
    {
        try
        {
            await events.Append(walk.NewestFirst(CancellationToken.None)).ConfigureAwait(false);
            return null;
        }
        catch (AkkaException failure)
        {
            return failure;
        }
    }

    private async IAsyncEnumerable<HistoryRow> After(
        string id, EventSequence events, long number, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var next in events.Skip(number, cancellationToken).ConfigureAwait(false))
            yield return new HistoryRow(++number, next.UtcTicks, next.Body, next.MissingBefore > 0) { StartId = next.Links.StartId };
        lock (_gate)
            _walks.Remove(id);
    }

    private sealed record Walk(AggregateVersion Version, EventSequence Events, Task<AkkaException?> Reading);
}
