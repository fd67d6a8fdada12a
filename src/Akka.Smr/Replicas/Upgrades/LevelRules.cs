namespace Akka.Smr.Replicas.Upgrades;

/// <summary>A leader's knowledge of the feature level of its group.</summary>
/// <param name="Applied">The level of its applied log.</param>
/// <param name="Proposed">The level that it has logged in this term; zero for none.</param>
/// <param name="OfMembers">The lowest level that a member announces, the leader included; zero if one is silent.</param>
/// <param name="OfStandby">The same for the listed nodes of the standby and the leader.</param>
internal readonly record struct LevelFacts(int Applied, int Proposed, int OfMembers, int OfStandby)
{
    /// <summary>True once the first entry of its term is committed and applied.</summary>
    public bool IsReady { get; init; }

    /// <summary>True if the group has no snapshot, and has logged neither a level nor a command.</summary>
    public bool IsNewGroup { get; init; }

    /// <summary>True at the start of the term, while a member that has not replied yet may still be reachable.</summary>
    public bool IsTermNew { get; init; }

    /// <summary>True while the leader must log nothing, as during a cut.</summary>
    public bool IsPaused { get; init; }
}

/// <summary>
/// Decides which feature level a leader logs, and when it may write. A leader writes only the levels of this release and the previous one.
/// </summary>
internal static class LevelRules
{
    /// <summary>Returns true if the leader may admit commands, fire timers, decide, and change the state machine's version.</summary>
    /// <remarks>Only the applied level counts. Handlers see no other, and an entry of an earlier term may have been overwritten.</remarks>
    public static bool MayWrite(in LevelFacts facts) => facts.Applied >= FeatureLevels.Previous;

    /// <summary>Returns the level that the leader logs now; null for none.</summary>
    public static int? Next(in LevelFacts facts)
    {
        // A level rules out a rollback, so this release first shows that it can apply the log.
        if (facts.IsPaused || !(facts.IsReady || facts.IsNewGroup))
            return null;
        var expected = Math.Max(facts.Applied, facts.Proposed);
        var agreed = Math.Min(facts.OfMembers, facts.OfStandby);
        if (agreed > Math.Max(expected, FeatureLevels.Previous))
            return agreed;

        // Every admitted member reads the previous level, whichever level it holds, and only those can make a leader ready.
        // A new group waits briefly for all replies, so that its first command already runs at the newest level.
        var awaitsFirstReplies = facts is { IsNewGroup: true, IsTermNew: true, OfMembers: 0 };
        return expected < FeatureLevels.Previous && facts.IsReady && !awaitsFirstReplies ? FeatureLevels.Previous : null;
    }
}
