using Akka.Smr.Ledger.Verification.Formats;

namespace Akka.Smr.Ledger.Verification;

/// <summary>Reads a copy of a ledger from files in the layout of c2sp.org/tlog-tiles.</summary>
/// <param name="folder">The folder that has the file <c>checkpoint</c>.</param>
public sealed class FolderLedgerSource(string folder) : ILedgerSource
{
    /// <inheritdoc />
    /// <exception cref="IOException">The file exists, but cannot be read.</exception>
    public async Task<byte[]?> Fetch(string path, int maxBytes, CancellationToken cancellationToken = default)
    {
        try
        {
            using var file = File.OpenRead(Path.Join(folder, path));
            return await BoundedStreams.ReadAll(file, path, maxBytes, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
