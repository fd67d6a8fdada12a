namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Derives the <see cref="ReasonCode"/> of a reply that is stored, and therefore has only a text. No other code interprets an error's text.
/// </summary>
internal static class ErrorTextAdapter
{
    /// <summary>Returns the code for the reason why a shard cannot take part in a transaction. No user's text starts that reason.</summary>
    public static ReasonCode CodeOfUnavailableShard(string detail) =>
        detail.StartsWith(ReleasedTexts.RegionNotCompared, StringComparison.Ordinal) ? ReasonCode.RegionNotCompared : ReasonCode.None;
}
