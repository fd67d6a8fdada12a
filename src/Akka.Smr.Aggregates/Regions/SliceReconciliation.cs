using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Derives the owner of each slice from what the shards hold. It is a pure function of its arguments.</summary>
/// <remarks>
/// Two shards hold a slice if the earlier one has lost the record of giving it away. That shard's log then ends before or during that
/// handover, and a shard takes part in one handover at a time. So the later copy is in the shard that has decided on the later batch.
/// </remarks>
internal sealed class SliceReconciliation
{
    private readonly IReadOnlyDictionary<int, Holdings> _holdings;
    private readonly int[] _owners = new int[Slices.Count];
    private readonly int[] _doubts = new int[Slices.Count];
    private readonly SortedSet<int> _withOlderCopies = [];

    /// <param name="planned">The shard of each slice according to the plan.</param>
    /// <param name="holdings">The holdings of each shard that is not lost.</param>
    public SliceReconciliation(IReadOnlyList<int> planned, IReadOnlyDictionary<int, Holdings> holdings)
    {
        _holdings = holdings;
        var holders = holdings.OrderBy(static pair => pair.Key)
            .SelectMany(static pair => Enumerable.Range(0, Slices.Count).Where(slice => pair.Value.Owners[slice] == pair.Key)
                .Concat(pair.Value.OutgoingSlices).Select(slice => (Slice: slice, Shard: pair.Key)))
            .ToLookup(static held => held.Slice, static held => held.Shard);
        for (var slice = 0; slice < Slices.Count; slice++)
        {
            var (owner, doubt) = holders.Contains(slice)
                ? Choose(slice, [.. holders[slice]], planned[slice])
                : Trace(slice, planned[slice]);
            (_owners[slice], _doubts[slice]) = (owner, doubt is { } found ? (int)found + 1 : 0);
        }
    }

    /// <summary>The shard of each slice.</summary>
    public IReadOnlyList<int> Owners => _owners;

    /// <summary>See <see cref="Plans.RecoveryState.Doubts"/>.</summary>
    public IReadOnlyList<int> Doubts => Array.Exists(_doubts, static doubt => doubt > 0) ? _doubts : [];

    /// <summary>The shards that hold a copy of a slice that belongs to another shard.</summary>
    public IReadOnlyCollection<int> WithOlderCopies => _withOlderCopies;

    /// <summary>The shards that are out of service, or that must start a lost slice empty.</summary>
    public IEnumerable<int> ToConfirm => _holdings
        .Where(pair => pair.Value.IsUnconfirmed || _owners.Where((owner, slice) => owner == pair.Key && !Serves(owner, slice)).Any())
        .Select(static pair => pair.Key);

    private bool Serves(int shard, int slice) => _holdings[shard].Owners[slice] == shard;

    private (int Owner, SliceDoubt? Doubt) Choose(int slice, List<int> holders, int planned)
    {
        var owner = holders.MaxBy(shard =>
            (_holdings[shard].Position.Decided.Handover, _holdings[shard].Position.Decided.Index, Serves(shard, slice)));
        holders.Remove(owner);
        _withOlderCopies.UnionWith(holders);

        // A copy in an outgoing batch that the target has accepted is a normal step of a handover.
        return (owner, holders.Exists(shard => Serves(shard, slice)) ? SliceDoubt.Duplicated
            : _holdings.ContainsKey(planned) ? null
            : SliceDoubt.Stale);
    }

    /// <summary>Follows a slice that no shard holds to the last shard that it is known to have reached.</summary>
    private (int Owner, SliceDoubt? Doubt) Trace(int slice, int shard)
    {
        var visited = new HashSet<int>();
        while (visited.Add(shard) && _holdings.GetValueOrDefault(shard)?.Owners[slice] is > 0 and var next)
            shard = next;
        return (shard, _holdings.ContainsKey(shard) ? SliceDoubt.Lost : SliceDoubt.Unavailable);
    }
}
