namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>The pending effects of a state machine, indexed by id.</summary>
internal sealed class EffectTable
{
    private readonly SortedDictionary<WorkId, PendingEffect> _byId = [];

    public int Count => _byId.Count;

    /// <summary>All effects, oldest first.</summary>
    public IReadOnlyCollection<PendingEffect> Values => _byId.Values;

    /// <summary>The total length of their messages.</summary>
    public long PayloadBytes { get; private set; }

    public PendingEffect? Find(WorkId id) => _byId.GetValueOrDefault(id);

    public void Add(PendingEffect effect)
    {
        _byId.Add(effect.Id, effect);
        PayloadBytes += effect.Message.Length;
    }

    /// <summary>Returns false if the effect is not pending.</summary>
    public bool Remove(WorkId id)
    {
        if (!_byId.Remove(id, out var effect))
            return false;
        PayloadBytes -= effect.Message.Length;
        return true;
    }

    public void Clear()
    {
        _byId.Clear();
        PayloadBytes = 0;
    }
}
