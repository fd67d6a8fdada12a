namespace Akka.Smr.Simulation.Specification;

/// <summary>The situations that a test run's traces must cover. Each event of the specification is part of one.</summary>
[Flags]
internal enum Situations
{
    None = 0,
    EmptyDisk = 1 << 0,
    Vote = 1 << 1,
    WitnessVote = 1 << 2,
    Election = 1 << 3,
    JointElection = 1 << 4,
    JointEntered = 1 << 5,
    JointLeft = 1 << 6,
    Acknowledgement = 1 << 7,
    WitnessAcknowledgement = 1 << 8,
    Truncation = 1 << 9,
    OwnSnapshot = 1 << 10,
    InstalledSnapshot = 1 << 11,
    Apply = 1 << 12,
    LeaderRead = 1 << 13,
    FollowerRead = 1 << 14,
    DiscardedLog = 1 << 15,
    CommitQuorumChanged = 1 << 16,
    Announcement = 1 << 17,
}
