namespace Akka.Smr.Analyzers.Detectors;

/// <summary>The destinations that a value can reach.</summary>
[Flags]
internal enum ValueSinks
{
    None = 0,

    /// <summary>A log or the text of a refusal, which may differ between replicas.</summary>
    Logged = 1,

    /// <summary>A field or a collection.</summary>
    Stored = 2,

    /// <summary>The caller.</summary>
    Returned = 4,

    /// <summary>A decision, or code that the analysis cannot follow.</summary>
    Used = 8,
}
