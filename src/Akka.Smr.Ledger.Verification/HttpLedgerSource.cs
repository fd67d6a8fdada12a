using System.IO.Compression;
using System.Net;
using Akka.Smr.Ledger.Verification.Formats;

namespace Akka.Smr.Ledger.Verification;

/// <summary>Reads a ledger over HTTP, from a member or from a static copy in the layout of c2sp.org/tlog-tiles.</summary>
/// <param name="http">The client. Its timeout also covers the body of each response, and the retries at a busy server.</param>
/// <param name="url">The ledger's URL, to which <c>/checkpoint</c> is appended.</param>
public sealed class HttpLedgerSource(HttpClient http, Uri url) : ILedgerSource
{
    private const int MaxRetries = 10;

    /// <inheritdoc />
    /// <exception cref="HttpRequestException">The request failed.</exception>
    public async Task<byte[]?> Fetch(string path, int maxBytes, CancellationToken cancellationToken = default)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(http.Timeout);
        var resource = new Uri($"{url.GetLeftPart(UriPartial.Path).TrimEnd('/')}/{path}{url.Query}");
        using var response = await Get(resource, timeout.Token).ConfigureAwait(false);

        // An object store answers 403 for a missing file if the reader may not list its files.
        if (response.StatusCode == HttpStatusCode.NotFound
            || (response.StatusCode == HttpStatusCode.Forbidden && path != LedgerPaths.Checkpoint))
            return null;

        // The standard lets a server use gzip without negotiation, which makes random bytes slightly larger.
        var content = response.EnsureSuccessStatusCode().Content;
        var isCompressed = content.Headers.ContentEncoding.Contains("gzip", StringComparer.OrdinalIgnoreCase);
        try
        {
            var limit = isCompressed ? Math.Min((2L * maxBytes) + 1024, int.MaxValue) : maxBytes;
            await content.LoadIntoBufferAsync(limit, timeout.Token).ConfigureAwait(false);
            if (!isCompressed)
                return await content.ReadAsByteArrayAsync(timeout.Token).ConfigureAwait(false);
            var body = await content.ReadAsStreamAsync(timeout.Token).ConfigureAwait(false);
            using var plain = new GZipStream(body, CompressionMode.Decompress);
            return await BoundedStreams.ReadAll(plain, path, maxBytes, timeout.Token).ConfigureAwait(false);
        }
        catch (HttpRequestException failure) when (failure.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw BoundedStreams.TooLarge(path, maxBytes);
        }
        catch (InvalidDataException)
        {
            throw new LedgerVerificationException(LedgerFailure.Malformed, $"{path} is malformed: its gzip encoding is corrupt.");
        }
    }

    // An audit reads thousands of files, and would have to start again if a busy server refused one.
    private async Task<HttpResponseMessage> Get(Uri resource, CancellationToken cancellation)
    {
        for (var retries = 0; ; retries++)
        {
            var response = await http.GetAsync(resource, HttpCompletionOption.ResponseHeadersRead, cancellation).ConfigureAwait(false);
            if (retries == MaxRetries || response.StatusCode is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests)
                || response.Headers.RetryAfter?.Delta is not { TotalSeconds: <= 5 } delay)
                return response;
            response.Dispose();
            await Task.Delay(delay, cancellation).ConfigureAwait(false);
        }
    }
}
