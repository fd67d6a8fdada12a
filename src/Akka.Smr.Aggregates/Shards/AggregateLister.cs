using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Disk;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Answers <see cref="ListAggregates"/>, without reading a state.</summary>
internal sealed class AggregateLister(ShardContext shard, ActorSystem system)
{
    // These limit a page, because the replica applies nothing while it reads one.
    private const int MaxExamined = 512;
    private const int MaxPageBytes = 64 * 1024;

    // JSON may escape every character of an id.
    private const int BytesPerCharacter = 6;

    public object List(ListAggregates query)
    {
        if (shard.Redirect(query.Slice) is { } redirect)
            return redirect with { IsQuery = true };

        // The other half is for the position, which repeats an id.
        var room = Math.Min(MaxPageBytes, shard.Options.MaxReplyBytes(system) / 2);
        var (ids, at, examined) = (new List<string>(), query, 0);
        for (; at.Slice < Slices.Count && shard.Handovers.Serves(at.Slice); at = at with { Slice = at.Slice + 1, After = null })
        {
            foreach (var stored in shard.Store.InSlice(at.Slice, at.After is null ? [] : ShardTable.SortKeyOf(at.After)))
            {
                room -= BytesPerCharacter * (stored.Id.Length + 1);
                if (examined++ == MaxExamined || (room < 0 && examined > 1))
                    return new AggregateIdPage(ids, at);
                var record = shard.Store.Peek(stored.Id);
                var exists = record is { Sequence: > 0 };

                // The home may have acknowledged the transaction already.
                if (record is { HasPendingChanges: true } && exists != (record.Transactions!.Lock!.Staged is { Sequence: > 0 }))
                    return new AggregateIdPage(ids, at, IsLocked: true);
                if (exists || (query.IncludesWork && record is { Exists: true } or { HasPendingChanges: true }))
                    ids.Add(stored.Id);
                at = at with { After = stored.Id };
            }
        }

        return new AggregateIdPage(ids, at.Slice < Slices.Count ? at : null);
    }
}
