namespace Akka.Smr.Ledger.Verification.Formats;

/// <summary>The entries that a ledger appends itself. They are hashed into signed trees, so their formats can never change.</summary>
internal static class ReservedEntries
{
    private static readonly TextFormat Format = new("reserved entry", LedgerEntry.MaxBytes);

    public static ReadOnlySpan<byte> OriginHeader => "akka.smr/origin@v1\n"u8;

    public static ReadOnlySpan<byte> PolicyHeader => "akka.smr/policy@v1\n"u8;

    public static ReadOnlySpan<byte> GapHeader => "akka.smr/gap@v1\n"u8;

    public static ReadOnlySpan<byte> TransactionHeader => "akka.smr/transaction@v1\n"u8;

    /// <summary>Returns the first entry of an origin. The previous origin is empty for a new ledger.</summary>
    public static byte[] Origin(string origin, string previous, long size, string cause, LedgerPolicy policy) =>
        Join(OriginHeader, $"{origin}\ncause {cause}\n{(previous.Length > 0 ? $"previous {previous} {size}\n" : "")}\n{policy.Text}");

    public static byte[] Policy(LedgerPolicy policy) => Join(PolicyHeader, policy.Text);

    /// <summary>Returns the record of an interruption in the events of a followed feed.</summary>
    public static byte[] Gap(string source, int feed, long recorded, long resumesAfter) =>
        Join(GapHeader, FormattableString.Invariant($"{source}\nfeed {feed}\nrecorded {recorded}\nresumes-after {resumesAfter}\n"));

    public static (string Origin, LedgerPolicy Policy) ParseOrigin(ReadOnlySpan<byte> entry) =>
        Format.Decode(entry[OriginHeader.Length..]).Split("\n\n", 2) is [var head, var policy]
            ? (head.Split('\n')[0], LedgerPolicy.Parse(policy))
            : throw Format.Error("an origin has no policy");

    public static LedgerPolicy ParsePolicy(ReadOnlySpan<byte> entry) => entry.StartsWith(PolicyHeader)
        ? LedgerPolicy.Parse(Format.Decode(entry[PolicyHeader.Length..]))
        : throw Format.Error("it is not a change of the policy");

    private static byte[] Join(ReadOnlySpan<byte> header, string text) => [.. header, .. TextFormat.Utf8.GetBytes(text)];
}
