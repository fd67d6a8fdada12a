namespace Akka.Smr.Ledger.Verification.Formats;

/// <summary>The paths of a ledger's resources, relative to its URL.</summary>
internal static class LedgerPaths
{
    public const string Checkpoint = "checkpoint";
    public const string Policy = "policy";

    public static string IdOf(string origin) => origin[(origin.LastIndexOf('/') + 1)..];

    /// <summary>Splits a path into the id of its origin, which is empty if it has none, and the rest.</summary>
    public static (string OriginId, string Resource) Split(string path) =>
        path.Split('/', 2) is [var first, var second] && IsOriginId(first) ? (first, second) : ("", path);

    public static bool IsOriginId(string text) => text is [>= '0' and <= '9', ..] and { Length: <= 54 }
        && text.All(static one => char.IsAsciiLetterOrDigit(one) || one == '-');
}
