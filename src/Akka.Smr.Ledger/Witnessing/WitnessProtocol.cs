using System.Globalization;
using System.Net;
using System.Text;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Ledger.Witnessing;

/// <summary>A witness's answer to a checkpoint.</summary>
internal closed record WitnessAnswer
{
    /// <summary>A valid cosignature.</summary>
    public sealed record Cosigned(string Line) : WitnessAnswer;

    /// <summary>The witness's last checkpoint has another size than the request has assumed.</summary>
    public sealed record OtherSize(long Size) : WitnessAnswer;

    /// <summary>The checkpoint does not extend the witness's last one, which has this size.</summary>
    public sealed record Inconsistent(long Size) : WitnessAnswer;

    /// <summary>Any other outcome. The text continues a sentence about the witness.</summary>
    public sealed record Failed(string Text) : WitnessAnswer;
}

/// <summary>Makes the <c>add-checkpoint</c> call of c2sp.org/tlog-witness. It does not trust the response. Thread-safe.</summary>
internal sealed class WitnessProtocol(TaskClock clock, HttpMessageInvoker? http)
{
    private const int MaxResponseBytes = 64 << 10;
    private const int TimeoutSeconds = 10;

    private static readonly Lazy<HttpMessageInvoker> Shared = new(static () => new HttpMessageInvoker(
        new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) }));

    public async Task<WitnessAnswer> Add(LedgerWitness witness, long oldSize, IEnumerable<byte[]> proof, LedgerCheckpoint checkpoint)
    {
        using var timeout = clock.Timeout(TimeSpan.FromSeconds(TimeoutSeconds));
        try
        {
            var hashes = string.Concat(proof.Select(static hash => $"{Convert.ToBase64String(hash)}\n"));
            using var request = new HttpRequestMessage(HttpMethod.Post, $"{witness.Url?.AbsoluteUri.TrimEnd('/')}/add-checkpoint");
            request.Content = new StringContent($"old {oldSize}\n{hashes}\n{checkpoint}");
            using var response = await (http ?? Shared.Value).SendAsync(request, timeout.Token).ConfigureAwait(false);
            var stream = await response.Content.ReadAsStreamAsync(timeout.Token).ConfigureAwait(false);
            var body = await BoundedStreams.ReadAll(stream, "The body", MaxResponseBytes, timeout.Token).ConfigureAwait(false);
            return Interpret(response.StatusCode, Encoding.UTF8.GetString(body), witness, oldSize, checkpoint);
        }
        catch (LedgerVerificationException)
        {
            return new WitnessAnswer.Failed("gives a malformed response. Check its URL in the policy.");
        }
        catch (OperationCanceledException)
        {
            return new WitnessAnswer.Failed($"does not answer within {TimeoutSeconds} s. Check that it runs.");
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            var cause = string.Concat(failure.GetBaseException().Message.Where(static one => !char.IsControl(one)).Take(200));
            return new WitnessAnswer.Failed($"does not answer ({cause}). Check that it runs, and its URL in the policy.");
        }
    }

    private static WitnessAnswer Interpret(HttpStatusCode status, string body, LedgerWitness witness, long old, LedgerCheckpoint sent) =>
        status switch
        {
            HttpStatusCode.OK when witness.CosignatureIn(sent.With([body])) is { } line => new WitnessAnswer.Cosigned(line),
            HttpStatusCode.OK => new WitnessAnswer.Failed("gives no valid cosignature of its key in the policy. Check that key."),
            HttpStatusCode.Conflict
                when long.TryParse(body.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var size) && size != old =>
                new WitnessAnswer.OtherSize(size),

            // An earlier edition of the standard has 409 for another root at the same size.
            HttpStatusCode.Conflict or HttpStatusCode.UnprocessableEntity => new WitnessAnswer.Inconsistent(old),
            HttpStatusCode.NotFound or HttpStatusCode.Forbidden => new WitnessAnswer.Failed(
                $"does not know this ledger or its keys (HTTP {(int)status}). Register the origin {sent.Origin} there, with the key of "
                + "each signer."),
            _ => new WitnessAnswer.Failed($"answers with HTTP {(int)status}. Check its URL in the policy, or ask its operator."),
        };
}
