using System.Text.Json;
using Akka.Actor;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Ledger.Verification;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Ledger.Hosting;

/// <summary>Serves a ledger's resources, to the public and to operators, and the appends of operators.</summary>
internal sealed class LedgerEndpoint : ILedgerEndpoint
{
    // JSON may escape each character of the base64 text.
    private const int MaxBodyBytes = 9 * LedgerEntry.MaxBytes;

    public static async Task<IResult> ServePublic(ActorSystem system, string name, HttpContext http)
    {
        http.Response.Headers.CacheControl = "no-store";
        try
        {
            return ReplicatedLedgers.Get(system).Find(name) is { } ledger
                ? await Read(ledger, (string?)http.Request.RouteValues["path"] ?? "", http).ConfigureAwait(false)
                : Unavailable($"This node has not started the ledger {name}.");
        }
        catch (AkkaException)
        {
            // The message may name the members' addresses.
            return Unavailable("The ledger's members do not answer. Try again.");
        }

        static IResult Unavailable(string text) => Results.Text(text, statusCode: StatusCodes.Status503ServiceUnavailable);
    }

    public Task<IResult> Serve(ActorSystem system, string group, HttpContext http)
    {
        var ledger = ReplicatedLedgers.Get(system).Find(group)
            ?? throw new BadRequestException($"The group {group} is not a ledger. Name a ledger's group.", StatusCodes.Status404NotFound);
        return HttpMethods.IsPost(http.Request.Method) ? Append(ledger, http) : Read(ledger, $"{http.Request.Query["path"]}", http);
    }

    private static async Task<IResult> Read(LedgerClient ledger, string path, HttpContext http)
    {
        if (await ledger.Fetch(path, int.MaxValue, http.RequestAborted).ConfigureAwait(false) is not { } bytes)
            return Results.NotFound();

        // Without an origin's id in its path, a tile may change in a restore.
        if (path.Contains("/tile/", StringComparison.Ordinal))
            http.Response.Headers.CacheControl = "max-age=31536000, immutable";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        return Results.Bytes(
            bytes, path.Contains("tile/", StringComparison.Ordinal) ? "application/octet-stream" : "text/plain; charset=utf-8");
    }

    private static async Task<IResult> Append(LedgerClient ledger, HttpContext http)
    {
        var body = new byte[MaxBodyBytes];
        var length = await http.Request.Body.ReadAtLeastAsync(body, body.Length, false, http.RequestAborted).ConfigureAwait(false);
        try
        {
            var entry = JsonSerializer.Deserialize<AppendRequest>(body.AsSpan(0, length), JsonSerializerOptions.Web)?.Entry;
            var proof = await ledger.Append(entry ?? throw new JsonException(), http.RequestAborted).ConfigureAwait(false);
            return Results.Json(new { Done = true, proof.Index, Proof = proof.ToString() }, JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            throw new BadRequestException($"the body must be a JSON object whose entry has up to {LedgerEntry.MaxBytes} bytes, in base64");
        }
        catch (ArgumentException invalid)
        {
            throw new BadRequestException(invalid.Message);
        }
        catch (LedgerProofException unproven)
        {
            return Json.Failed(StatusCodes.Status504GatewayTimeout, "unknown", unproven.Message);
        }
    }

    private sealed record AppendRequest(byte[]? Entry);
}
