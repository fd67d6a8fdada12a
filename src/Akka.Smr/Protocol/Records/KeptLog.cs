using Akka.Smr.Raft.Log;

namespace Akka.Smr.Protocol.Records;

/// <summary>Describes the log that a recovery or a promotion has kept, so that other logs of that epoch can be compared with it.</summary>
/// <param name="Terms">The terms of the kept log. The oldest may be missing.</param>
/// <param name="Committed">The index up to which the founder knew that log to be committed.</param>
internal sealed record KeptLog(LogLineage Terms, long Committed)
{
    /// <summary>The site whose promotion has kept this log from a standby's copy; empty for any other fork.</summary>
    public string PromotedSite { get; init; } = "";

    /// <summary>True if the fork has trimmed published events, because the founder lacked them.</summary>
    public bool HasLostEvents { get; init; }

    /// <summary>Returns this description with only the newest terms.</summary>
    public KeptLog WithNewestTerms(int count) =>
        Terms.Starts.Length <= count ? this : this with { Terms = LogLineage.TryCreate(Terms.Starts[^count..])! };
}
