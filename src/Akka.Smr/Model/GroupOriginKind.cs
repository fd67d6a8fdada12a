namespace Akka.Smr;

/// <summary>The event with which the current log of a group began.</summary>
public enum GroupOriginKind
{
    /// <summary>The replica does not know its group yet, or its version does not report the origin.</summary>
    Unknown = 0,

    /// <summary>The group was bootstrapped empty, and was never restored, recovered or promoted.</summary>
    Bootstrap = 1,

    /// <summary>The group was restored from a backup.</summary>
    Restore = 2,

    /// <summary>The group was recovered from its survivors, or its site was promoted. It may have been restored before that.</summary>
    Recovery = 3,
}
