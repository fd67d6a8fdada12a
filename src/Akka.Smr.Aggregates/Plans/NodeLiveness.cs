namespace Akka.Smr.Aggregates.Plans;

/// <summary>Whether a node can be counted on.</summary>
internal enum NodeLiveness : byte
{
    /// <summary>It was heard a moment ago.</summary>
    Here = 0,

    /// <summary>It is silent, and may come back.</summary>
    Away = 1,

    /// <summary>It was silent for so long, or was told to leave, that others are to take its place.</summary>
    Leaving = 2,

    /// <summary>As <see cref="Leaving"/>, and it does not answer.</summary>
    Gone = 3,
}
