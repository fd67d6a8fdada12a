using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Akka.Smr.Runtime.Heaps;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Observes how commands make an actor's state, timers and effects grow. Only the leader's admission uses the results, so they are not
/// replicated state, and replicas may differ in them.
/// </summary>
internal sealed class StateGrowth
{
    // Clients can construct any number of generic message types.
    private const int MaxTypes = 1024;

    // The bytes of timers and effects that each type of command has added, minus those that it has removed.
    private readonly Dictionary<Type, long> _addedWork = [];
    private SizeEstimate _size;
    private long _largestPart;

    // The estimate when the last snapshot began, and the bytes of the commands since then.
    private SizeEstimate _beforeSaving;
    private long _sinceSaving;

    /// <summary>The size of the state in the last snapshot or root.</summary>
    public long SavedBytes => _size.Measured;

    /// <summary>The number of sizes that snapshots and roots have given.</summary>
    public int Measurements { get; private set; }

    /// <summary>The types of commands that add more timers and effects than they remove.</summary>
    public ImmutableHashSet<Type> AddingWork { get; private set; } = [];

    public ObjectMemory Objects => new(_size.Bytes, _largestPart + ExpectedGrowthOfPart);

    /// <inheritdoc cref="ApplyEntries.IsMemoryFull" />
    public bool IsMemoryFull { get; set; }

    private long ExpectedGrowthOfPart => SavedBytes == 0 ? 0 : (long)((double)_largestPart * (_size.Bytes - SavedBytes) / SavedBytes);

    /// <summary>Records a command that has succeeded.</summary>
    /// <param name="type">Its type.</param>
    /// <param name="bytes">Its serialized size.</param>
    /// <param name="addedWork">The change in the memory of the timers and effects.</param>
    public void OnCommand(Type type, int bytes, long addedWork)
    {
        _size = _size.After(bytes);
        _sinceSaving += bytes;
        if (addedWork == 0 || (_addedWork.Count >= MaxTypes && !_addedWork.ContainsKey(type)))
            return;
        var total = CollectionsMarshal.GetValueRefOrAddDefault(_addedWork, type, out _) += addedWork;
        AddingWork = total > 0 ? AddingWork.Add(type) : AddingWork.Remove(type);
    }

    /// <summary>Records that a snapshot or root begins.</summary>
    public void OnSaving()
    {
        _beforeSaving = _size;
        _sinceSaving = 0;
    }

    /// <summary>Records the parts that are serialized so far. The state may keep growing fast while they are verified and stored.</summary>
    public void OnSerialized(ObjectMemory parts)
    {
        if (parts.SerializedBytes > _size.Bytes)
            OnSaved(parts);
    }

    /// <summary>Records the size of the snapshot or root that has begun last.</summary>
    public void OnSaved(ObjectMemory saved)
    {
        _size = _beforeSaving.With(saved.SerializedBytes).After(_sinceSaving);
        _largestPart = saved.LargestPart;
        Measurements++;
    }

    public void OnRestored(ObjectMemory restored)
    {
        _size = new SizeEstimate(restored.SerializedBytes);
        _largestPart = restored.LargestPart;
        Measurements++;
    }
}
