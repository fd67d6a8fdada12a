namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>
/// Stores structs in numbered slots, whose references stay valid. Slots are reused in the order of their release, so consecutive additions
/// are mostly neighbors in memory. Slot zero is never used, and always holds the default value.
/// </summary>
internal sealed class SlotPool<T>
    where T : struct
{
    private const int SlotsPerBlock = 256;

    private readonly List<T[]> _blocks = [new T[SlotsPerBlock]];
    private Queue<int> _free = new();
    private int _last;

    public ref T this[int slot] => ref _blocks[slot / SlotsPerBlock][slot % SlotsPerBlock];

    /// <summary>Returns the slot of a new value.</summary>
    public int Add(in T value)
    {
        if (!_free.TryDequeue(out var slot) && (slot = ++_last) % SlotsPerBlock == 0)
            _blocks.Add(new T[SlotsPerBlock]);
        this[slot] = value;
        return slot;
    }

    public void Remove(int slot)
    {
        this[slot] = default;
        _free.Enqueue(slot);
        if (_free.Count == _last && _blocks.Count > 1)
            Clear();
    }

    public void Clear()
    {
        _blocks.RemoveRange(1, _blocks.Count - 1);
        Array.Clear(_blocks[0]);
        (_free, _last) = (new(), 0);
    }
}
