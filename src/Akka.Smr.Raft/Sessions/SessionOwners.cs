namespace Akka.Smr.Raft.Sessions;

/// <summary>Counts named sessions by the part of their name before the first zero byte. Names are in hexadecimal.</summary>
internal sealed class SessionOwners
{
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);

    public SessionOwners(IEnumerable<string> names)
    {
        foreach (var name in names)
            Add(name, +1);
    }

    public int CountFor(string name) => _counts.GetValueOrDefault(OwnerOf(name));

    public void Add(string name, int change)
    {
        var owner = OwnerOf(name);
        if ((_counts[owner] = _counts.GetValueOrDefault(owner) + change) == 0)
            _counts.Remove(owner);
    }

    private static string OwnerOf(string name) => name[..(2 * (Array.IndexOf(Convert.FromHexString(name), (byte)0) + 1))];
}
