using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Derives the owner of each slice from what the shards hold. It is a pure function of its arguments.</summary>
/// <remarks>
/// Two shards hold a slice if the earlier one has lost the record of giving it away. That shard's log then ends before or during that
/// handover, and a shard takes part in one handover at a time. So the later copy is in the shard that has decided on the later batch.
/// </remarks>
internal sealed class SliceReconciliation
{
    private readonly RegionPlan _plan;
    private readonly IReadOnlyDictionary<int, Holdings> _holdings;
    private readonly int[] _shards;
    private readonly int[] _owners = new int[Slices.Count];
    private readonly int[] _doubts = new int[Slices.Count];
    private readonly SortedDictionary<int, int> _losses = [];

    /// <param name="plan">The plan, which may have lost its last changes.</param>
    /// <param name="holdings">The holdings of each shard that has a survivor; at least one.</param>
    public SliceReconciliation(RegionPlan plan, IReadOnlyDictionary<int, Holdings> holdings)
    {
        (_plan, _holdings, _shards) = (plan, holdings, [.. holdings.Keys.Order()]);
        var holders = _shards
            .SelectMany(shard => Enumerable.Range(0, Slices.Count).Where(slice => Serves(shard, slice))
                .Concat(holdings[shard].OutgoingSlices).Select(slice => (Slice: slice, Shard: shard)))
            .ToLookup(static held => held.Slice, static held => held.Shard);
        for (var slice = 0; slice < Slices.Count; slice++)
        {
            var (owner, doubt) = holders.Contains(slice) ? Choose(slice, [.. holders[slice]]) : StartEmpty(slice);
            (_owners[slice], _doubts[slice]) = (owner, doubt is { } found ? (int)found + 1 : 0);
        }
    }

    /// <summary>The shard of each slice.</summary>
    public IReadOnlyList<int> Owners => _owners;

    /// <summary>See <see cref="Plans.RecoveryState.Doubts"/>.</summary>
    public IReadOnlyList<int> Doubts => Array.Exists(_doubts, static doubt => doubt > 0) ? _doubts : [];

    /// <summary>For each shard that has lost the latest copy of some slices, the number of those slices.</summary>
    public IReadOnlyDictionary<int, int> Losses => _losses;

    private bool Serves(int shard, int slice) => _holdings[shard].Owners[slice] == shard;

    private (int Owner, SliceDoubt? Doubt) Choose(int slice, List<int> holders)
    {
        var owner = holders.MaxBy(shard =>
            (_holdings[shard].Position.Decided.Handover, _holdings[shard].Position.Decided.Index, Serves(shard, slice)));
        var later = LaterShardsOf(slice, owner).Select(shard => Trace(slice, shard)).FirstOrDefault(shard => !holders.Contains(shard));
        if (later > 0)
        {
            _losses[later] = _losses.GetValueOrDefault(later) + 1;
            return (owner, SliceDoubt.Stale);
        }

        // A copy in an outgoing batch that the target has accepted is a normal step of a handover.
        return (owner, holders.Exists(shard => shard != owner && Serves(shard, slice)) ? SliceDoubt.Duplicated : null);
    }

    /// <summary>Returns the shards that the slice may have reached after the owner's copy was last changed.</summary>
    private IEnumerable<int> LaterShardsOf(int slice, int owner)
    {
        var held = _holdings[owner];
        var isOutgoing = !Serves(owner, slice);
        if (isOutgoing && !_holdings.ContainsKey(held.OutgoingTo))
            yield return held.OutgoingTo;

        // A shard that has kept its whole log knows every slice that it has given away.
        if (!held.IsUnconfirmed)
            yield break;
        var handover = _plan.Handovers.FirstOrDefault(open => open.Slices.Contains(slice));
        if (handover?.To != owner)
            yield return _plan.Slices[slice];
        if (handover is not null && !_holdings.ContainsKey(handover.To))
            yield return handover.To;
        foreach (var shard in _shards)
        {
            if (_holdings[shard].Owners[slice] > 0 && _holdings[shard].Position.LastOutgoing > held.Position.Last)
                yield return shard;
        }
    }

    /// <summary>Chooses the shard for a slice that no shard holds. The slices of a shard without survivors are spread evenly.</summary>
    private (int Owner, SliceDoubt? Doubt) StartEmpty(int slice)
    {
        var last = Trace(slice, _plan.Slices[slice]);
        _losses[last] = _losses.GetValueOrDefault(last) + 1;
        return (_holdings.ContainsKey(last) ? last : _shards[slice % _shards.Length], SliceDoubt.Lost);
    }

    /// <summary>Follows a slice from a shard to the last shard that it is known to have reached.</summary>
    private int Trace(int slice, int shard)
    {
        var visited = new HashSet<int>();
        while (visited.Add(shard) && _holdings.GetValueOrDefault(shard)?.Owners[slice] is > 0 and var next)
            shard = next;
        return shard;
    }
}
