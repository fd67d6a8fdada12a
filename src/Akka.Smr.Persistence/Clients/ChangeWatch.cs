using Akka.Smr.Persistence.Protos;
using Akka.Smr.Runtime;

namespace Akka.Smr.Persistence.Clients;

/// <summary>
/// Follows the journal for all live queries of a node, while there are any. It reads the ids and tags of new events once, and signals only
/// the queries that they concern. Its reads fail if the journal is replaced, which it signals to all queries. Thread-safe.
/// </summary>
internal sealed class ChangeWatch(JournalClient client)
{
    // If there are more new events than this for each topic, one read per query costs less than reading their names.
    private const int EventsPerTopic = 16;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly EventReader _reader = new(client);
    private readonly Dictionary<Topic, HashSet<ChangeSubscription>> _topics = [];
    private bool _isRunning;

    // The log index up to which changes have been signaled; zero until the first read has succeeded.
    private long _index;

    /// <summary>Subscribes to a topic. Every change of it is in a state whose index is then signaled.</summary>
    public ChangeSubscription Subscribe(Topic topic)
    {
        var subscription = new ChangeSubscription(topic, Continuations.In(client.System), Unsubscribe);
        bool starts;
        lock (_lock)
        {
            if (!_topics.TryGetValue(topic, out var subscriptions))
                _topics[topic] = subscriptions = [];
            subscriptions.Add(subscription);
            (starts, _isRunning) = (!_isRunning, true);

            // At a standby, the query's first read may come from a replica that is behind this watch.
            if (_index > 0)
                subscription.Signal(_index);
        }

        if (starts)
            _ = Run();
        return subscription;
    }

    private void Unsubscribe(ChangeSubscription subscription)
    {
        lock (_lock)
        {
            if (_topics.TryGetValue(subscription.Topic, out var others) && others.Remove(subscription) && others.Count == 0)
                _topics.Remove(subscription.Topic);
        }
    }

    /// <summary>Returns the number of topics. If there are none, the caller must end its loop.</summary>
    private int TopicsOrEnd()
    {
        lock (_lock)
        {
            if (_topics.Count == 0)
                (_isRunning, _index) = (false, 0);
            return _topics.Count;
        }
    }

    private async Task Run()
    {
        var range = _reader.Range(Listing.All, "", 0, long.MaxValue);
        var index = 0L;
        range.OnlyNames = true;
        while (!client.System.WhenTerminated.IsCompleted && TopicsOrEnd() is > 0 and var topics)
        {
            try
            {
                if (index == 0)
                {
                    var head = await client.QueryLatest<HeadRow>(new GetHead(), 0, CancellationToken.None).ConfigureAwait(false);
                    (range.After, range.Known, index) = (head.Value.LastOffset, null, head.Index);
                    Signal(null, index);
                }

                (range, index) = await Scan(range, index, topics * EventsPerTopic).ConfigureAwait(false);
                await client.Delay(client.Settings.RefreshInterval).ConfigureAwait(false);

                // A poll that times out is followed by a scan too: the log of a new journal of the same name may end before the index.
                index = await client.Group.WaitForIndexAfter(index).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                // Each query repeats its own read, and then waits or fails with its own error.
                Signal(null, index = 0);
                await client.Delay(RetryDelay).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Signals the events of a range. Returns the range after them, and the log index of the state that was read.</summary>
    private async Task<(ReadPage Next, long Index)> Scan(ReadPage range, long index, int maxEvents)
    {
        var (start, changed) = (range.After, new HashSet<Topic>());
        for (var left = maxEvents; left > 0;)
        {
            range.MaxRows = Math.Min(left, client.Settings.PageEvents);
            (var page, index) = await client.Query<Page>(range, index).ConfigureAwait(false);
            (range, left) = (EventReader.Following(range, page), left - Math.Max(page.Rows.Count, EventsPerTopic));
            foreach (var row in page.Rows.Select(static bytes => EventRow.Parser.ParseFrom(bytes)))
            {
                changed.Add(new Topic(Listing.Stream, row.PersistenceId));
                changed.UnionWith(row.Tags.Select(static tag => new Topic(Listing.Tag, tag)));
            }

            if (!page.AtEnd)
                continue;
            if (range.After > start)
                changed.UnionWith([new Topic(Listing.All, ""), new Topic(Listing.Ids, "")]);

            // The queries of a history that has stopped must read a page in order to fail.
            Signal(page.Stops.Count > 0 ? null : changed, index);
            return (range, index);
        }

        var head = await client.Query<HeadRow>(new GetHead(), index).ConfigureAwait(false);
        Signal(null, head.Index);
        return (new ReadPage(range) { After = head.Value.LastOffset }, head.Index);
    }

    /// <summary>Signals the subscriptions of some topics, or all of them.</summary>
    private void Signal(IEnumerable<Topic>? topics, long index)
    {
        List<ChangeSubscription> concerned;
        lock (_lock)
        {
            _index = index;
            concerned = [.. (topics ?? _topics.Keys).SelectMany(topic => _topics.GetValueOrDefault(topic) ?? [])];
        }

        concerned.ForEach(subscription => subscription.Signal(index));
    }
}
