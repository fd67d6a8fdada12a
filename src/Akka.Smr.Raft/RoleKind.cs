namespace Akka.Smr.Raft;

/// <summary>The Raft roles (§3.3), plus pre-candidate (§9.6) and halted.</summary>
internal enum RoleKind : byte
{
    /// <summary>Responds to the leader and to candidates, and campaigns after an election timeout.</summary>
    Follower,

    /// <summary>Checks whether it could win an election, without incrementing its term.</summary>
    PreCandidate,

    /// <summary>Campaigns for election.</summary>
    Candidate,

    /// <summary>The leader of its term.</summary>
    Leader,

    /// <summary>Has stopped and does nothing more.</summary>
    Halted,
}
