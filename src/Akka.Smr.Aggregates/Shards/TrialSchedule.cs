using System.Runtime.InteropServices;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Selects events for a trial: the 1st, 2nd, 4th and so on of each type, and all of a type that has failed one.</summary>
internal sealed class TrialSchedule
{
    private readonly Dictionary<Type, (long Count, bool HasFailed)> _uses = [];

    /// <summary>Counts the events, and returns true if one of them is due.</summary>
    public bool AreDue(object[] events)
    {
        var isDue = false;
        foreach (var @event in events)
        {
            ref var uses = ref UsesOf(@event);
            isDue |= long.IsPow2(++uses.Count) || uses.HasFailed;
        }

        return isDue;
    }

    public void OnFailed(object[] events)
    {
        foreach (var @event in events)
            UsesOf(@event).HasFailed = true;
    }

    /// <summary>Records a trial without a result, so that the next event of each type counts as the first.</summary>
    public void OnInconclusive(object[] events)
    {
        foreach (var @event in events)
            UsesOf(@event).Count = 0;
    }

    private ref (long Count, bool HasFailed) UsesOf(object @event) =>
        ref CollectionsMarshal.GetValueRefOrAddDefault(_uses, @event.GetType(), out _);
}
