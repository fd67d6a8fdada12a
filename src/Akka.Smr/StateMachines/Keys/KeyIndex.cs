using System.Runtime.InteropServices;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Keys;

/// <summary>
/// Maps a key to the expiry of its record, in about 15 bytes. It keeps only a tag of each key, so it may also return the expiry of another
/// key. It is derived from the rows, and is not replicated state.
/// </summary>
/// <param name="expected">The number of keys that will be added at once.</param>
[ExtensionApi]
internal sealed class KeyIndex(long expected)
{
    // Each part is resized alone, so growth needs little time and memory.
    private const int Parts = 1024;
    private const int SlotBytes = sizeof(uint) + sizeof(long);

    private readonly Part[] _parts = new Part[Parts];

    /// <summary>The approximate size in memory.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns the expiries that the key's record may have; null if it certainly has none.</summary>
    public List<long>? Find(UInt128 key) => PartOf(key).Find(TagOf(key));

    public void Add(UInt128 key, long expiresAt)
    {
        ref var part = ref PartOf(key);
        if (part.Count + 1 >= part.Slots - (part.Slots / 8))
            Resize(ref part, part.Slots == 0 ? (int)(expected / Parts) : part.Count);
        part.Add(new Slot(TagOf(key), expiresAt));
    }

    /// <summary>Removes a key that was added with this expiry.</summary>
    public void Remove(UInt128 key, long expiresAt)
    {
        ref var part = ref PartOf(key);
        part.Remove(new Slot(TagOf(key), expiresAt));
        if (SlotsFor(part.Count) <= part.Slots / 2)
            Resize(ref part, part.Count);
    }

    // The hash code is seeded for each process, so callers cannot choose keys that collide. Zero marks an empty slot.
    private static uint TagOf(UInt128 key) => (uint)key.GetHashCode() | 1;

    private static int SlotsFor(int count) => count + (count / 3) + 4;

    private ref Part PartOf(UInt128 key) => ref _parts[(ulong)(key >> 64) % Parts];

    private void Resize(ref Part part, int count)
    {
        var resized = new Part(SlotsFor(count));
        part.CopyTo(ref resized);
        Bytes += (long)SlotBytes * (resized.Slots - part.Slots);
        part = resized;
    }

    [StructLayout(LayoutKind.Sequential, Pack = sizeof(uint))]
    private readonly record struct Slot(uint Tag, long ExpiresAt);

    /// <summary>A hash table with linear probing. It always has an empty slot, except for the default value, which has none.</summary>
    /// <remarks>A large index does not fit in the processor's cache. As a struct that has its own size, a part costs one miss.</remarks>
    private struct Part(int slots)
    {
        private readonly Slot[] _slots = new Slot[slots];

        public int Slots { get; } = slots;

        public int Count { get; private set; }

        public readonly List<long>? Find(uint tag)
        {
            List<long>? found = null;
            for (var at = HomeOf(tag); Count > 0 && _slots[at].Tag != 0; at = After(at))
            {
                if (_slots[at].Tag == tag)
                    (found ??= []).Add(_slots[at].ExpiresAt);
            }

            return found;
        }

        public void Add(Slot slot)
        {
            var at = HomeOf(slot.Tag);
            while (_slots[at].Tag != 0)
                at = After(at);
            _slots[at] = slot;
            Count++;
        }

        public void Remove(Slot slot)
        {
            var gap = HomeOf(slot.Tag);
            while (_slots[gap] != slot)
            {
                if (_slots[gap].Tag == 0)
                    throw new InvalidOperationException("An idempotency key is missing from its index.");
                gap = After(gap);
            }

            // Each later slot whose search passes the gap moves into it.
            for (var at = After(gap); _slots[at].Tag != 0; at = After(at))
            {
                if (Distance(HomeOf(_slots[at].Tag), at) < Distance(gap, at))
                    continue;
                _slots[gap] = _slots[at];
                gap = at;
            }

            _slots[gap] = default;
            Count--;
        }

        public readonly void CopyTo(ref Part other)
        {
            for (var at = 0; at < Slots; at++)
            {
                if (_slots[at].Tag != 0)
                    other.Add(_slots[at]);
            }
        }

        private readonly int HomeOf(uint tag) => (int)((tag * (long)Slots) >> 32);

        private readonly int After(int at) => at + 1 == Slots ? 0 : at + 1;

        private readonly int Distance(int from, int to) => to >= from ? to - from : to - from + Slots;
    }
}
