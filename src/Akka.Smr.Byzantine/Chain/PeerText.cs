namespace Akka.Smr.Byzantine.Chain;

/// <summary>Makes the text of an untrusted peer safe for a log or a terminal.</summary>
internal static class PeerText
{
    private const int MaxLength = 1024;

    public static string Of(string text) => string.Concat(text.Take(MaxLength).Select(static one => char.IsControl(one) ? ' ' : one));
}
