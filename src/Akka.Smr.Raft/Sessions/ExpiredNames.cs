namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// The names of sessions that have ended, so that a late duplicate of a first command does not reopen its session and execute again. A
/// limited number is kept, as 128-bit hashes. A hash collision would make a new name look expired; the caller can recover by choosing
/// another name.
/// </summary>
internal sealed class ExpiredNames(int maxCount)
{
    private int _maxCount = maxCount;
    private readonly HashSet<UInt128> _hashes = [];

    // Oldest first. The set is used only for lookups, because its enumeration order differs between processes.
    private readonly Queue<UInt128> _byAge = new();

    public int Count => _byAge.Count;

    /// <summary>The hashes, oldest first.</summary>
    public IReadOnlyCollection<UInt128> ByAge => _byAge;

    public bool Contains(string name) => _hashes.Contains(HashOf(name));

    public bool Contains(UInt128 hash) => _hashes.Contains(hash);

    public void Add(string name) => Add(HashOf(name));

    /// <summary>Adds a name by its hash, and evicts the oldest if the limit is exceeded.</summary>
    public void Add(UInt128 hash)
    {
        if (!_hashes.Add(hash))
            return;
        _byAge.Enqueue(hash);
        SetLimit(_maxCount);
    }

    /// <summary>Sets a new limit and evicts the oldest names that exceed it.</summary>
    public void SetLimit(int names)
    {
        _maxCount = names;
        while (_byAge.Count > names)
            _hashes.Remove(_byAge.Dequeue());
    }

    /// <summary>FNV-1a over the characters. The result is stored in snapshots, so it must never change for a given input.</summary>
    public static UInt128 HashOf(string name)
    {
        var hash = new UInt128(0x6C62272E07BB0142, 0x62B821756295C58D);
        var prime = new UInt128(0x0000000001000000, 0x000000000000013B);
        foreach (var character in name)
            hash = (hash ^ character) * prime;
        return hash;
    }
}
