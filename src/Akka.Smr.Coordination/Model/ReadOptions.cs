namespace Akka.Smr.Coordination.Keys;

/// <summary>How keys are read.</summary>
public sealed record ReadOptions
{
    /// <summary>The state as it was at this revision; 0 for the present.</summary>
    public long Revision { get; init; }

    /// <summary>How many entries at most; 0 for all.</summary>
    public int Limit { get; init; }

    /// <summary>Whether to leave the values out.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>How new the state must be; null for all that was acknowledged before.</summary>
    public ReadConsistency? Consistency { get; init; }
}
