namespace Akka.Smr.Ledger.Verification.Formats;

/// <summary>Reads untrusted streams.</summary>
internal static class BoundedStreams
{
    /// <summary>Reads a stream to its end, or throws as soon as it exceeds a size.</summary>
    public static async Task<byte[]> ReadAll(Stream stream, string name, int maxBytes, CancellationToken cancellation)
    {
        using var all = new MemoryStream();
        var buffer = new byte[16 << 10];
        while (await stream.ReadAsync(buffer, cancellation).ConfigureAwait(false) is > 0 and var count)
        {
            if (all.Length + count > maxBytes)
                throw TooLarge(name, maxBytes);
            all.Write(buffer, 0, count);
        }

        return all.ToArray();
    }

    public static LedgerVerificationException TooLarge(string name, int maxBytes) =>
        new(LedgerFailure.Malformed, $"{name} is malformed: it has more than {maxBytes} bytes.");
}
