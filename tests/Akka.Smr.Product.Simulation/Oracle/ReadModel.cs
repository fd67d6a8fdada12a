namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>The lists as a reader has built them from events, across its restarts and across forks, until it gets an error.</summary>
/// <param name="run">The run.</param>
/// <param name="log">The workload's log.</param>
/// <param name="name">Names the reader.</param>
/// <param name="startsLate">True if the reader has accepted that the first events are no longer retained.</param>
internal sealed class ReadModel(IRun run, ClientLog log, string name, bool startsLate = false)
{
    private readonly Dictionary<ListId, List<int>> _lists = [];
    private readonly Dictionary<ListId, int> _shards = [];

    // An unavailable shard must not block a region's stream. So after a fork, one shard may deliver before another reports a lost position,
    // and a list that continues in another shard may have events of two histories. Only that report excuses them.
    private readonly Dictionary<ListId, int> _lengthsBeforeMove = [];

    public bool StartsLate => startsLate;

    public void Add(ListId list, int value, int shard = 0)
    {
        _lists.TryAdd(list, []);
        var histories = log.Histories();
        if (histories.Last > 0 && _shards.GetValueOrDefault(list, shard) != shard)
            _lengthsBeforeMove.TryAdd(list, _lists[list].Count);
        _shards[list] = shard;
        if (_lists[list].Contains(value) && !_lengthsBeforeMove.ContainsKey(list) && histories.IsIntact(list, histories.Last))
            run.Fail(Violations.Reader, $"{name} got {value} of {list} again, after [{string.Join(' ', _lists[list])}].");
        _lists[list].Add(value);
    }

    /// <summary>Describes the first difference from the final lists. Returns null if the reader has every event once, in order.</summary>
    public string? Difference(IEnumerable<KeyValuePair<ListId, int[]>> final) =>
        (from list in final
         let read = _lists.GetValueOrDefault(list.Key, [])
         where !read.SequenceEqual(startsLate && _lists.Count > 0 ? list.Value.TakeLast(read.Count) : list.Value)
         select $"{name} has {list.Key} = [{string.Join(' ', read)}], but the list is [{string.Join(' ', list.Value)}].").FirstOrDefault();

    /// <summary>Ends the model after an error. The events before the error must still be those of some history.</summary>
    public void Discard(bool hasLostPosition)
    {
        if (!hasLostPosition)
            _lengthsBeforeMove.Clear();
        if (!startsLate)
        {
            log.StaleReads.AddRange(_lists.Select(list => new StaleRead(
                name, run.World.Now, list.Key, [.. list.Value.Take(_lengthsBeforeMove.GetValueOrDefault(list.Key, int.MaxValue))])));
        }
    }
}
