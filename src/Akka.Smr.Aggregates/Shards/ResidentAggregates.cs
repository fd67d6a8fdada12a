using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>The aggregates of a shard that are in memory. It limits the active ones by passivating the least recently used.</summary>
internal sealed class ResidentAggregates(int maxActive, Action<string, Exception> onPassivationFailed)
{
    private ActiveAggregate? _newest;

    // The sum of the sizes of the active aggregates, and the largest of those that have changed since the previous one left.
    private long _activeBytes;
    private ActiveAggregate? _largest;

    /// <summary>By slice and id: an <see cref="ActiveAggregate"/>, or a serialized record. A shard on disk has only the former.</summary>
    public Dictionary<int, Dictionary<string, object>> BySlice { get; } = [];

    /// <summary>The total length of the serialized records.</summary>
    public long PassivatedBytes { get; set; }

    /// <summary>The number of aggregates. It is valid only until the shard moves to disk.</summary>
    public long Count { get; set; }

    /// <summary>The next active aggregate to be passivated.</summary>
    public ActiveAggregate? Oldest { get; private set; }

    /// <summary>The number of active aggregates.</summary>
    public int ActiveCount { get; private set; }

    public ObjectMemory Objects => new(_activeBytes, _largest?.Size.Bytes ?? 0);

    public Dictionary<string, object> SliceOf(string id) =>
        CollectionsMarshal.GetValueRefOrAddDefault(BySlice, Slices.Of(id), out _) ??= new(StringComparer.Ordinal);

    public ActiveAggregate? ActiveOf(string id) => BySlice.GetValueOrDefault(Slices.Of(id))?.GetValueOrDefault(id) as ActiveAggregate;

    /// <summary>Makes an aggregate the most recently used.</summary>
    public void Touch(ActiveAggregate active)
    {
        Unlink(active);
        Link(active);
    }

    public void Resize(ActiveAggregate active, SizeEstimate size)
    {
        _activeBytes += size.Bytes - active.Size.Bytes;
        active.Size = size;
        if (size.Bytes > (_largest?.Size.Bytes ?? 0))
            _largest = active;
    }

    /// <summary>Adds an active aggregate in place of any serialized record, and passivates another if there are too many.</summary>
    public void Activate(ActiveAggregate active, IPassivatedAggregates passivated)
    {
        ref var stored = ref CollectionsMarshal.GetValueRefOrAddDefault(SliceOf(active.Id), active.Id, out _);
        PassivatedBytes -= (stored as byte[])?.Length ?? 0;
        Count += stored is null ? 1 : 0;
        stored = active;
        Link(active);
        Resize(active, new SizeEstimate(active.Bytes));
        if (ActiveCount > maxActive)
            Passivate(Oldest!, passivated);
    }

    /// <summary>Removes an aggregate.</summary>
    public void Remove(string id)
    {
        if (SliceOf(id).Remove(id, out var stored))
            Forget(stored);
    }

    /// <summary>Removes all aggregates of a slice.</summary>
    public void Drop(int slice)
    {
        if (!BySlice.Remove(slice, out var aggregates))
            return;
        foreach (var stored in aggregates.Values)
            Forget(stored);
    }

    public void Clear()
    {
        BySlice.Clear();
        (_newest, Oldest, ActiveCount, Count, PassivatedBytes) = (null, null, 0, 0, 0);
        (_largest, _activeBytes) = (null, 0);
    }

    /// <summary>Returns a <see cref="AggregateStore.View()"/> of the given slices.</summary>
    public KeyValuePair<string, object>[] View(IEnumerable<int> slices)
    {
        var found = slices.Where(BySlice.ContainsKey).Select(slice => BySlice[slice]).ToList();
        var view = new KeyValuePair<string, object>[found.Sum(static slice => slice.Count)];
        var next = 0;
        foreach (var slice in found)
        {
            foreach (var (id, stored) in slice)
            {
                var active = stored as ActiveAggregate;
                active?.IsInView = true;
                view[next++] = KeyValuePair.Create(id, active?.Record ?? stored);
            }
        }

        return view;
    }

    public void Link(ActiveAggregate active)
    {
        (active.Newer, active.Older) = (null, _newest);
        if (_newest is not null)
            _newest.Newer = active;
        _newest = active;
        Oldest ??= active;
        ActiveCount++;
    }

    private void Unlink(ActiveAggregate active)
    {
        if (active.Newer is { } newer)
            newer.Older = active.Older;
        else
            _newest = active.Older;
        if (active.Older is { } older)
            older.Newer = active.Newer;
        else
            Oldest = active.Newer;
        ActiveCount--;
    }

    private void Forget(object stored)
    {
        Count--;
        if (stored is not ActiveAggregate active)
        {
            PassivatedBytes -= ((byte[])stored).Length;
            return;
        }

        Unlink(active);
        ForgetSize(active);
    }

    private void ForgetSize(ActiveAggregate active)
    {
        Resize(active, default);
        if (_largest == active)
            _largest = null;
    }

    private void Passivate(ActiveAggregate active, IPassivatedAggregates passivated)
    {
        Unlink(active);
        try
        {
            passivated.Passivate(active);
            ForgetSize(active);
        }
        catch (Exception thrown) when (thrown is not (OutOfMemoryException or InsufficientExecutionStackException))
        {
            // The objects are still valid, so the aggregate stays active. Passivation is retried after all other active aggregates.
            Link(active);
            onPassivationFailed(active.Id, thrown);
        }
    }
}
