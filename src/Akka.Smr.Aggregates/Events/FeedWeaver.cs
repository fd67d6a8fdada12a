using System.Collections.Immutable;

namespace Akka.Smr.Aggregates.Events;

/// <summary>
/// Makes one order of the feeds of all shards. Events stay in the feed where they were written, so those of an aggregate that has moved stand in several: a feed
/// stops at an event until the others have come as far as it says. It names only what was written before it, so no two wait for each other.
/// </summary>
/// <param name="after">For each shard, the last event that the reader has had.</param>
/// <param name="isWanted">Which events are told. The others keep their order all the same, so that what has passed is a place where any reader may go on.</param>
internal sealed class FeedWeaver(IReadOnlyDictionary<int, long> after, Predicate<RegionEvent> isWanted)
{
    private readonly ImmutableSortedDictionary<int, long>.Builder _passed = after.ToImmutableSortedDictionary().ToBuilder();
    private readonly List<FeedPage> _stopped = [];

    /// <summary>Takes a shard's next page, when the one before has passed. Returns what may be told now, of any shard.</summary>
    public List<RegionEvent> Add(FeedPage page)
    {
        _stopped.Add(page);
        var told = new List<RegionEvent>();
        for (var hasMoved = true; hasMoved;)
        {
            hasMoved = false;
            foreach (var stopped in _stopped)
            {
                var before = stopped.Events.Count;
                Pass(stopped, told);
                hasMoved |= stopped.Events.Count < before;
            }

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
            if (isWanted(page.Events.Dequeue()))
                told.Add(next with { Places = _passed.ToImmutable() });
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
