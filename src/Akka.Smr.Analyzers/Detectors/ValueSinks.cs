namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Where a value goes.</summary>
[Flags]
internal enum ValueSinks
{
    None = 0,

    /// <summary>Into a log, or into the words of a refusal: replicas may say different things.</summary>
    Told = 1,

    /// <summary>Into a field or a collection.</summary>
    Stored = 2,

    /// <summary>To the caller.</summary>
    Returned = 4,

    /// <summary>Into a decision, or where it can't be followed.</summary>
    Used = 8,
}
