using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Access;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Ledger.Verification;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Ledger.Hosting;

/// <summary>Serves the linearizable reads and the appends of operators.</summary>
internal sealed class LedgerEndpoint : ILedgerEndpoint
{
    // JSON may escape each character of the base64 text.
    private const int MaxBodyBytes = 9 * LedgerEntry.MaxBytes;

    private static readonly JsonSerializerOptions Options =
        new(JsonSerializerDefaults.Web) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    public Task<IResult> Serve(ActorSystem system, string group, HttpContext http)
    {
        var ledger = ReplicatedLedgers.Get(system).Find(group)
            ?? throw new BadRequestException($"The group {group} is not a ledger. Name a ledger's group.", StatusCodes.Status404NotFound);
        return HttpMethods.IsPost(http.Request.Method) ? Append(ledger, http) : Read(ledger, $"{http.Request.Query["path"]}", http);
    }

    private static async Task<IResult> Read(LedgerClient ledger, string path, HttpContext http) =>
        await ledger.Resources(localIndex: null, http.RequestAborted).Open(path).ConfigureAwait(false) is { } page
            ? new ResourceResult(page, static next => next())
            : Results.NotFound();

    private static async Task<IResult> Append(LedgerClient ledger, HttpContext http)
    {
        AuditLog.OmitBody(http);
        var body = new byte[MaxBodyBytes];
        var length = await http.Request.Body.ReadAtLeastAsync(body, body.Length, false, http.RequestAborted).ConfigureAwait(false);
        try
        {
            var entry = JsonSerializer.Deserialize<AppendRequest>(body.AsSpan(0, length), Options)?.Entry;
            var proof = await ledger.Append(entry ?? throw new JsonException(), http.RequestAborted).ConfigureAwait(false);
            return Results.Json(new { Done = true, proof.Index, Proof = proof.ToString() }, Options);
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
