namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Derives the <see cref="ReasonCode"/> of a reply that is stored, and therefore has only a text. No other code interprets an error's text.
/// </summary>
internal static class ErrorTextAdapter
{
    /// <summary>Starts the text of <see cref="ReasonCode.RegionNotCompared"/>. Stored replies have it, so it must never change.</summary>
    public const string RegionNotCompared = "A restored region has not been compared with another region yet:";

    /// <summary>Returns the code for the reason why a shard cannot take part in a transaction. No user's text starts that reason.</summary>
    public static ReasonCode CodeOfUnavailableShard(string detail) =>
        detail.StartsWith(RegionNotCompared, StringComparison.Ordinal) ? ReasonCode.RegionNotCompared : ReasonCode.None;
}
