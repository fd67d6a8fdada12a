namespace Akka.Smr.StateMachines.Keys;

/// <summary>
/// Maps a key to the expiry of its record, in about 15 bytes. It keeps only a tag of each key, so it may also return the expiry of another
/// key. It is derived from the rows, and is not replicated state.
/// </summary>
/// <param name="expected">The number of keys that will be added at once.</param>
internal sealed class KeyIndex(long expected)
{
    // Each part is resized alone, so growth needs little time and memory.
    private const int Parts = 1024;
    private const int SlotBytes = sizeof(uint) + sizeof(long);

    private readonly Part?[] _parts = new Part?[Parts];

    /// <summary>The approximate size in memory.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns the expiries that the key's record may have; null if it certainly has none.</summary>
    public List<long>? Find(UInt128 key) => PartOf(key)?.Find(TagOf(key));

    public void Add(UInt128 key, long expiresAt)
    {
        ref var part = ref PartOf(key);
        if (part is null || part.Count + 1 >= part.Slots - (part.Slots / 8))
            part = Resized(part, part?.Count ?? (int)(expected / Parts));
        part.Add(TagOf(key), expiresAt);
    }

    /// <summary>Removes a key that was added with this expiry.</summary>
    public void Remove(UInt128 key, long expiresAt)
    {
        ref var part = ref PartOf(key);
        part!.Remove(TagOf(key), expiresAt);
        if (SlotsFor(part.Count) <= part.Slots / 2)
            part = Resized(part, part.Count);
    }

    // The hash code is seeded for each process, so callers cannot choose keys that collide. Zero marks an empty slot.
    private static uint TagOf(UInt128 key) => (uint)key.GetHashCode() | 1;

    private static int SlotsFor(int count) => count + (count / 3) + 4;

    private ref Part? PartOf(UInt128 key) => ref _parts[(ulong)(key >> 64) % Parts];

    private Part Resized(Part? old, int count)
    {
        var part = new Part(SlotsFor(count));
        old?.CopyTo(part);
        Bytes += (long)SlotBytes * (part.Slots - (old?.Slots ?? 0));
        return part;
    }

    /// <summary>A hash table with linear probing. It always has an empty slot.</summary>
    private sealed class Part(int slots)
    {
        private readonly uint[] _tags = new uint[slots];
        private readonly long[] _expiries = new long[slots];

        public int Slots => _tags.Length;

        public int Count { get; private set; }

        public List<long>? Find(uint tag)
        {
            List<long>? found = null;
            for (var at = HomeOf(tag); _tags[at] != 0; at = After(at))
            {
                if (_tags[at] == tag)
                    (found ??= []).Add(_expiries[at]);
            }

            return found;
        }

        public void Add(uint tag, long expiresAt)
        {
            var at = HomeOf(tag);
            while (_tags[at] != 0)
                at = After(at);
            (_tags[at], _expiries[at]) = (tag, expiresAt);
            Count++;
        }

        public void Remove(uint tag, long expiresAt)
        {
            var gap = HomeOf(tag);
            while (_tags[gap] != tag || _expiries[gap] != expiresAt)
                gap = _tags[gap] != 0 ? After(gap) : throw new InvalidOperationException("An idempotency key is missing from its index.");

            // Each later slot whose search passes the gap moves into it.
            for (var at = After(gap); _tags[at] != 0; at = After(at))
            {
                if (Distance(HomeOf(_tags[at]), at) < Distance(gap, at))
                    continue;
                (_tags[gap], _expiries[gap]) = (_tags[at], _expiries[at]);
                gap = at;
            }

            _tags[gap] = 0;
            Count--;
        }

        public void CopyTo(Part other)
        {
            for (var at = 0; at < Slots; at++)
            {
                if (_tags[at] != 0)
                    other.Add(_tags[at], _expiries[at]);
            }
        }

        private int HomeOf(uint tag) => (int)((tag * (long)Slots) >> 32);

        private int After(int at) => at + 1 == Slots ? 0 : at + 1;

        private int Distance(int from, int to) => to >= from ? to - from : to - from + Slots;
    }
}
