namespace Akka.Smr.Protocol;

/// <summary>
/// The parts of error texts by which clients before 1.3.0 recognize a cause. Never change them, or their place in the text.
/// The same holds for <see cref="Keys.KeyText.WasKey"/> and <see cref="Sites.SiteLease.Missing"/>, which they compare as a whole.
/// </summary>
internal static class ReleasedTexts
{
    /// <summary>Starts the text of <see cref="ReasonCode.FullDisk"/>.</summary>
    public const string FullDisk = "The group rejects commands, because a disk is full.";

    /// <summary>Starts the text of <see cref="ReasonCode.ArchiveBacklog"/>.</summary>
    public const string ArchiveBacklog = "The history lags too far behind:";

    /// <summary>Is part of the text of <see cref="ReasonCode.NoLiveMajority"/>.</summary>
    public const string NoLiveMajority = "it would leave no live majority";

    /// <summary>Ends the text of <see cref="ReasonCode.StuckHistoricalQuery"/>.</summary>
    public const string StuckHistoricalQuery = "It runs for a historical query, and delays only other such queries. Fix the handler.";

    /// <summary>Ends the text of <see cref="ReasonCode.CutInProgress"/>.</summary>
    public const string CutInProgress = "another cut is in progress.";

    /// <summary>Starts the text of <see cref="ReasonCode.RegionNotCompared"/>.</summary>
    public const string RegionNotCompared = "A restored region has not been compared with another region yet:";
}
