using System.Net.Sockets;
using Akka.Smr.Cli.Commands;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Cli.Http;

/// <summary>Reads a ledger from its public URL, which never gets the token, from a folder, or by its name from a node's API.</summary>
internal sealed class LedgerSource(Invocation call, string nameOrUrl) : ILedgerSource, IDisposable
{
    private HttpClient? _http;

    public async Task<byte[]?> Fetch(string path, int maxBytes, CancellationToken cancellationToken = default)
    {
        if (!Uri.TryCreate(nameOrUrl, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            return Path.GetFileName(nameOrUrl) != nameOrUrl
                ? await new FolderLedgerSource(nameOrUrl).Fetch(path, maxBytes, cancellationToken)
                : await call.Api.GetBytesIfServed(Target.Group(nameOrUrl).Route("ledger", ("path", path)), maxBytes);
        }

        try
        {
            return await new HttpLedgerSource(_http ??= call.CreateAnonymousClient(), url).Fetch(path, maxBytes, cancellationToken);
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new CommandException(ExitCode.Unavailable, $"Cannot read {path} from {url.Authority}: {NodeApi.ReasonOf(failure)}");
        }
    }

    public void Dispose() => _http?.Dispose();
}
