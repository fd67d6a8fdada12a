namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Controls the stored comparers on the current thread, until it is disposed. Versions before 1.2.0 skip them, so no state may get a
/// comparer from a payload, or rely on a stored one, while such a replica may exist.
/// </summary>
internal readonly ref struct ComparerScope
{
    [ThreadStatic]
    private static Rules _current;

    private readonly Rules _outer = _current;

    private ComparerScope(Rules rules) => _current = rules;

    /// <summary>True if stored comparers are not read.</summary>
    public static bool Ignores => _current.Ignores;

    /// <summary>True if comparers are not written.</summary>
    public static bool Omits => _current.Omits;

    /// <summary>True if only the comparers that every process has are written.</summary>
    public static bool OmitsNamed => _current.OmitsNamed;

    /// <summary>True if no setting tolerates an unknown comparer, because other replicas may have it.</summary>
    public static bool Requires => _current.Requires;

    /// <summary>True if the stack traces of <see cref="Json.ExceptionFields"/> are not written.</summary>
    public static bool OmitsStackTraces => _current.OmitsStackTraces;

    public static ComparerScope OmitStackTraces() => new(_current with { OmitsStackTraces = true });

    public static ComparerScope IgnoreIf(bool condition) => new(_current with { Ignores = condition });

    public static ComparerScope OmitIf(bool condition) => new(_current with { Omits = condition });

    public static ComparerScope OmitNamedIf(bool condition) => new(_current with { OmitsNamed = condition });

    public static ComparerScope Require() => new(_current with { Requires = true });

    public void Dispose() => _current = _outer;

    private readonly record struct Rules(bool Ignores, bool Omits, bool OmitsNamed, bool Requires, bool OmitsStackTraces);
}
