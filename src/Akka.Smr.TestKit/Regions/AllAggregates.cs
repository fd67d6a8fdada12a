namespace Akka.Smr.TestKit.Regions;

/// <summary>
/// All aggregates of a simulated cluster at one moment, for a rule of <see cref="SimulatedRegions"/>. They show each transaction
/// completely or not at all, also across regions. Use the object only inside the check that receives it.
/// </summary>
public sealed class AllAggregates
{
    private const int MaxShownReplies = 10;

    private readonly RegionParts _parts;
    private readonly SimulatedNode _node;
    private readonly Smr _smr;
    private readonly TimeSpan _patience;
    private readonly List<string> _reads = [];
    private long? _stamp;

    internal AllAggregates(RegionParts parts, SimulatedNode node, TimeSpan patience)
    {
        _parts = parts;
        _node = node;
        _smr = Smr.Get(node.System);
        _patience = patience;
    }

    /// <summary>The reason why a read has failed, which makes the check's result meaningless; null if none has.</summary>
    internal string? Obstacle { get; private set; }

    /// <summary>Returns the reply of every aggregate of a region that has events, by id and in the order of the ids.</summary>
    /// <typeparam name="T">The type of the query's reply.</typeparam>
    /// <param name="region">The region's name.</param>
    /// <param name="query">A query that every aggregate of the region answers.</param>
    /// <exception cref="SmrRejectedException">A fault prevents the read. Do not catch it: the check is then repeated later.</exception>
    public IReadOnlyDictionary<string, T> Query<T>(string region, object query)
    {
        ArgumentNullException.ThrowIfNull(query);
        var regions = _parts.Releases.Regions;
        var queried = regions.Named(region);
        try
        {
            _stamp ??= Await(queried.CurrentStamp(_smr, regions.Select(static one => one.Name))) is var stamp && stamp.IsDone
                ? stamp.Value
                : throw new SmrRejectedException(SmrRejection.Unavailable, stamp.Detail ?? "");
            var replies = Await(queried.QueryAll<T>(_smr, _stamp.Value, query));
            var shown = replies.Take(MaxShownReplies).Select(static reply => $"\n  {reply.Key}: {reply.Value}");
            var more = replies.Count > MaxShownReplies ? $"\n  and {replies.Count - MaxShownReplies} more" : "";
            _reads.Add($"\nThe replies of \"{region}\" to {query}:{string.Concat(shown)}{more}");
            return replies;
        }
        catch (SmrRejectedException rejected) when (rejected.Reason is not (SmrRejection.NotHandled or SmrRejection.NotSerializable))
        {
            Obstacle = rejected.Message;
            throw;
        }
    }

    /// <summary>Lists the first replies of each read.</summary>
    internal string Describe() => string.Concat(_reads);

    private T Await<T>(Task<T> read) => _parts.TryAwait(_node, read, _patience)
        ? read.GetAwaiter().GetResult()
        : throw new SmrRejectedException(SmrRejection.Unavailable, $"A read through {_node.Name} has not completed.");
}
