namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Turns the stored comparers off on the current thread, until it is disposed. Versions before 1.2.0 skip them, so no state may get a
/// comparer from a payload, or rely on a stored one, while such a replica may exist.
/// </summary>
internal readonly ref struct ComparerScope
{
    private readonly (bool, bool) _outer = (Ignores, Omits);

    private ComparerScope(bool ignores, bool omits) => (Ignores, Omits) = (ignores, omits);

    /// <summary>True if stored comparers are not read.</summary>
    [field: ThreadStatic]
    public static bool Ignores { get; private set; }

    /// <summary>True if comparers are not written.</summary>
    [field: ThreadStatic]
    public static bool Omits { get; private set; }

    public static ComparerScope IgnoreIf(bool condition) => new(condition, Omits);

    public static ComparerScope OmitIf(bool condition) => new(Ignores, condition);

    public void Dispose() => (Ignores, Omits) = _outer;
}
