using Akka.Smr.Runtime;

namespace Akka.Smr;

/// <summary>
/// The cause of a rejection or fault, for the code that reacts to it. The text beside it is only for people. The values are sent, so they
/// are permanent, and a receiver treats one that it does not know like <see cref="Other"/>. They are never stored or hashed.
/// </summary>
[ExtensionApi]
internal enum ReasonCode
{
    /// <summary>There is no error, or its sender runs a version before 1.3.0.</summary>
    None = 0,

    /// <summary>A cause to which no receiver reacts. Unlike <see cref="None"/>, it keeps 1.3.0 from interpreting the text.</summary>
    Other = 1,

    /// <summary>A member cannot deserialize or handle the command.</summary>
    UnsupportedByMember = 2,

    /// <summary>The command needs a <see cref="Feature"/> above the group's level.</summary>
    LowFeatureLevel = 3,

    /// <summary>The leader rejects commands for lack of disk space.</summary>
    FullDisk = 4,

    /// <summary>The leader rejects commands until more of its events are archived.</summary>
    ArchiveBacklog = 5,

    /// <summary>The session's name was first used as an idempotency key.</summary>
    SessionWasKey = 6,

    /// <summary>Results are withheld, because the site does not hold its lease.</summary>
    NoSiteLease = 7,

    /// <summary>The membership change would leave no live majority, and would succeed if it were forced.</summary>
    NoLiveMajority = 8,

    /// <summary>Only the handler of a historical query is stuck. The live state machine works.</summary>
    StuckHistoricalQuery = 9,

    /// <summary>The primary is taking another cut.</summary>
    CutInProgress = 10,

    /// <summary>A restored region must be compared with the other regions of the transaction first.</summary>
    RegionNotCompared = 11,

    /// <summary>No replica has answered an administrative request in time.</summary>
    NoAnswer = 12,

    /// <summary>The leader rejects commands that would make the group retain more memory.</summary>
    FullMemory = 13,

    /// <summary>A marked query fills a property that the replica lacks.</summary>
    UnknownProperty = 14,
}
