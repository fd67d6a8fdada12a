namespace Akka.Smr.Coordination.Keys;

/// <summary>Which keys: one, those with a prefix, or all. A string is the one key.</summary>
public readonly record struct KeyRange
{
    private KeyRange(string key, bool isPrefix) => (Key, IsPrefix) = (key, isPrefix);

    /// <summary>The key, or the prefix.</summary>
    public string Key { get; }

    /// <summary>Whether all keys are meant that begin so.</summary>
    public bool IsPrefix { get; }

    /// <summary>All keys.</summary>
    public static KeyRange All { get; } = new(string.Empty, isPrefix: true);

    /// <summary>One key.</summary>
    /// <param name="key">The key.</param>
    public static KeyRange One(string key) => new(key, isPrefix: false);

    /// <summary>All keys that begin so.</summary>
    /// <param name="prefix">The beginning.</param>
    public static KeyRange Prefix(string prefix) => new(prefix, isPrefix: true);

    /// <summary>One key.</summary>
    /// <param name="key">The key.</param>
    public static implicit operator KeyRange(string key) => One(key);
}
