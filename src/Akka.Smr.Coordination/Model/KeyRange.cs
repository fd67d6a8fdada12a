namespace Akka.Smr.Coordination.Keys;

/// <summary>Selects a single key, all keys with a prefix, or all keys. A string converts implicitly to a single key.</summary>
public readonly record struct KeyRange
{
    private KeyRange(string key, bool isPrefix) => (Key, IsPrefix) = (key, isPrefix);

    /// <summary>The key, or the prefix.</summary>
    public string Key { get; }

    /// <summary>True if <see cref="Key"/> is a prefix.</summary>
    public bool IsPrefix { get; }

    /// <summary>All keys.</summary>
    public static KeyRange All { get; } = new(string.Empty, isPrefix: true);

    /// <summary>One key.</summary>
    /// <param name="key">The key.</param>
    public static KeyRange One(string key) => new(key, isPrefix: false);

    /// <summary>All keys with a prefix.</summary>
    /// <param name="prefix">The prefix.</param>
    public static KeyRange Prefix(string prefix) => new(prefix, isPrefix: true);

    /// <summary>One key.</summary>
    /// <param name="key">The key.</param>
    public static implicit operator KeyRange(string key) => One(key);
}
