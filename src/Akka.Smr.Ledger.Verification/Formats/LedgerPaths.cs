using Akka.Smr.Ledger.Verification.Trees;

namespace Akka.Smr.Ledger.Verification.Formats;

/// <summary>The paths of a ledger's resources, relative to its URL.</summary>
internal static class LedgerPaths
{
    public const string Checkpoint = "checkpoint";
    public const string Policy = "policy";

    public static string Of(LedgerCheckpoint checkpoint, Tile tile) => $"{checkpoint.OriginId}/{tile}";

    public static bool IsOriginId(string text) => text is [>= '0' and <= '9', ..] and { Length: <= 54 }
        && text.All(static one => char.IsAsciiLetterOrDigit(one) || one == '-');
}
