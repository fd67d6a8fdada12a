namespace Akka.Smr.Raft.Membership;

/// <summary>A member's role in a configuration.</summary>
[Flags]
internal enum MemberRole : byte
{
    /// <summary>Receives the log but counts towards no quorum (§4.2.1).</summary>
    Learner = 0,

    /// <summary>A voter of a simple configuration, or of the new half of a joint one.</summary>
    Voter = 1,

    /// <summary>A voter of the old half of a joint configuration (§4.3).</summary>
    OutgoingVoter = 2,
}
