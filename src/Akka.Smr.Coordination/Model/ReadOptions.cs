namespace Akka.Smr.Coordination.Keys;

/// <summary>Options for reading keys.</summary>
public sealed record ReadOptions
{
    /// <summary>The revision to read at; 0 for the current revision.</summary>
    public long Revision { get; init; }

    /// <summary>The maximum number of entries; 0 for no limit.</summary>
    public int Limit { get; init; }

    /// <summary>If true, values are omitted.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>The consistency level; null for a linearizable read.</summary>
    public ReadConsistency? Consistency { get; init; }
}
