namespace Akka.Smr.Aggregates.Model;

/// <summary>
/// The parts of the replies that logged commands have given. Receipts and the sessions' digest cover those replies, so a replay must give
/// the same bytes, although the advice is outdated.
/// </summary>
internal static class LoggedTexts
{
    /// <summary>The method with which an operator switched a region to decisions, up to version 1.4.0.</summary>
    public const string SwitchMethod = "RegionClient.ReplicateDecisions";
}
