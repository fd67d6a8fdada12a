using System.Net;

namespace Akka.Smr.Ledger.Verification;

/// <summary>Reads a ledger over HTTP.</summary>
/// <param name="http">The client. Its timeout also covers the body of each response.</param>
/// <param name="url">The ledger's URL, to which <c>/checkpoint</c> is appended.</param>
public sealed class HttpLedgerSource(HttpClient http, Uri url) : ILedgerSource
{
    /// <inheritdoc />
    /// <exception cref="HttpRequestException">The request failed.</exception>
    public async Task<byte[]?> Fetch(string path, int maxBytes, CancellationToken cancellationToken = default)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(http.Timeout);
        var resource = new Uri($"{url.GetLeftPart(UriPartial.Path).TrimEnd('/')}/{path}{url.Query}");
        using var response = await http.GetAsync(resource, HttpCompletionOption.ResponseHeadersRead, timeout.Token).ConfigureAwait(false);
        if (response.StatusCode == HttpStatusCode.NotFound)
            return null;
        try
        {
            await response.EnsureSuccessStatusCode().Content.LoadIntoBufferAsync(maxBytes, timeout.Token).ConfigureAwait(false);
        }
        catch (HttpRequestException failure) when (failure.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw new LedgerVerificationException(LedgerFailure.Malformed, $"{path} is malformed: it has more than {maxBytes} bytes.");
        }

        return await response.Content.ReadAsByteArrayAsync(timeout.Token).ConfigureAwait(false);
    }
}
