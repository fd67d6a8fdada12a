namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>Says which first events a reader may miss.</summary>
internal enum ReaderStart
{
    /// <summary>None.</summary>
    FirstEvent,

    /// <summary>Any, because the feed's retention is short.</summary>
    AfterRetention,

    /// <summary>Those of a group or region that were written before a promotion whose report warns of their loss.</summary>
    AfterPromotion,
}

/// <summary>The lists as a reader has built them from events, across its restarts and across forks, until it gets an error.</summary>
/// <param name="run">The run.</param>
/// <param name="log">The workload's log.</param>
/// <param name="name">Names the reader.</param>
/// <param name="start">The first events whose loss the reader has accepted.</param>
internal sealed class ReadModel(IRun run, ClientLog log, string name, ReaderStart start = ReaderStart.FirstEvent)
{
    private readonly Dictionary<ListId, List<int>> _lists = [];
    private readonly Dictionary<ListId, int> _shards = [];
    private readonly Dictionary<string, int> _lastOfGroups = [];

    // An unavailable shard must not block a region's stream. So after a fork, one shard may deliver before another reports a lost position,
    // and a list that continues in another shard may have events of two histories. Only that report excuses them.
    private readonly Dictionary<ListId, int> _lengthsBeforeMove = [];

    public bool StartsLate => start != ReaderStart.FirstEvent;

    public void Add(ListId list, int value, int shard = 0)
    {
        _lists.TryAdd(list, []);
        var histories = log.Histories();
        if (histories.Last > 0 && _shards.GetValueOrDefault(list, shard) != shard)
            _lengthsBeforeMove.TryAdd(list, _lists[list].Count);
        _shards[list] = shard;
        _lastOfGroups[shard == 0 ? list.Part : $"{list.Part}.{shard}"] = value;
        if (_lists[list].Contains(value) && !_lengthsBeforeMove.ContainsKey(list) && histories.IsIntact(list, histories.Last))
            run.Fail(Violations.Reader, $"{name} got {value} of {list} again, after [{string.Join(' ', _lists[list])}].");
        _lists[list].Add(value);
    }

    /// <summary>Describes the first difference from the final lists. Returns null if the reader has every event once, in order.</summary>
    public string? Difference(IEnumerable<KeyValuePair<ListId, int[]>> final) =>
        (from list in final
         let read = _lists.GetValueOrDefault(list.Key, [])
         where !read.SequenceEqual(list.Value.TakeLast(read.Count)) || !list.Value.SkipLast(read.Count).All(one => MayMiss(list.Key, one))
         select $"{name} has {list.Key} = [{string.Join(' ', read)}], but the list is [{string.Join(' ', list.Value)}].").FirstOrDefault();

    /// <summary>Returns the start of the next model after events are gone. It is the first event if nothing explains that error.</summary>
    public ReaderStart StartAfter(SmrEventsGoneException gone, bool hasShortRetention)
    {
        if (hasShortRetention)
            return ReaderStart.AfterRetention;

        // A reader that has received an event from after the promotion has passed all that the promotion has lost.
        var isExplained = gone.Group is { } group && run.Forks.Any(fork =>
            fork.MayLackEvents.Contains(group) && !(_lastOfGroups.TryGetValue(group, out var last) && WasSentAfter(last, fork)));
        return isExplained ? ReaderStart.AfterPromotion : ReaderStart.FirstEvent;
    }

    /// <summary>Ends the model after an error. The events before the error must still be those of some history.</summary>
    public void Discard(bool hasLostPosition)
    {
        if (!hasLostPosition)
            _lengthsBeforeMove.Clear();
        if (!StartsLate)
        {
            log.StaleReads.AddRange(_lists.Select(list => new StaleRead(
                name, run.World.Now, list.Key, [.. list.Value.Take(_lengthsBeforeMove.GetValueOrDefault(list.Key, int.MaxValue))])));
        }
    }

    // The oracle does not know in which shard a list was, so a warning about one shard covers its region.
    private bool MayMiss(ListId list, int value) => _lists.Count > 0 && start switch
    {
        ReaderStart.AfterRetention => true,
        ReaderStart.AfterPromotion =>
            run.Forks.Any(fork => fork.MayLackEvents.Any(group => group.Split('.')[0] == list.Part) && !WasSentAfter(value, fork)),
        _ => false,
    };

    // A timer or an effect appends the negation of its cause's value.
    private bool WasSentAfter(int value, Fork fork) =>
        log.Operations.Find(write => write.Steps.Any(step => step.Values.Contains(Math.Abs(value))))?.Attempts[0].SentAt > fork.EndedAt;
}
