namespace Akka.Smr.Aggregates.Events;

/// <summary>
/// Makes one order of the feeds of all shards. Events stay in the feed where they were written, so those of an aggregate that has moved stand in several: a feed
/// stops at an event until the others have come as far as it says. It names only what was written before it, so no two wait for each other.
/// </summary>
/// <param name="after">For each shard, the last event that the reader has had.</param>
internal sealed class FeedWeaver(IReadOnlyDictionary<int, long> after)
{
    private readonly Dictionary<int, long> _passed = new(after);
    private readonly List<FeedPage> _stopped = [];

    /// <summary>Takes a shard's next page, when the one before has passed. Returns what may be told now, of any shard.</summary>
    public List<RegionEvent> Add(FeedPage page)
    {
        _stopped.Add(page);
        var told = new List<RegionEvent>();
        for (var before = -1; told.Count > before;)
        {
            before = told.Count;
            foreach (var stopped in _stopped)
                Pass(stopped, told);
            _stopped.RemoveAll(static stopped => stopped.Events.Count == 0);
        }

        return told;
    }

    private void Pass(FeedPage page, List<RegionEvent> told)
    {
        while (page.Events.TryPeek(out var next))
        {
            foreach (var place in next.Happened.Follows)
            {
                if (_passed.GetValueOrDefault(place.Shard) < place.Offset)
                    return;
            }

            _passed[next.Shard] = next.Offset;
            told.Add(page.Events.Dequeue());
        }

        page.Passed.TrySetResult(page);
    }
}

/// <summary>Events that follow each other in one shard's feed.</summary>
internal sealed class FeedPage
{
    public Queue<RegionEvent> Events { get; } = new();

    /// <summary>Ends with the page, which is empty by then, when all were told. Nothing more is taken from the shard until then, so a feed that is stopped costs a page.</summary>
    public TaskCompletionSource<FeedPage> Passed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public FeedPage With(RegionEvent next)
    {
        Events.Enqueue(next);
        return this;
    }
}
