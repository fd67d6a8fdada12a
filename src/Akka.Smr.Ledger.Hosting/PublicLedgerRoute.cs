using System.Threading.Channels;
using Akka.Actor;
using Akka.Smr.Ledger.Clients;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Net.Http.Headers;

namespace Akka.Smr.Ledger.Hosting;

/// <summary>Serves one ledger to readers that may be anonymous, from this node's copy and within fixed limits. Thread-safe.</summary>
internal sealed class PublicLedgerRoute(string name)
{
    private const int MaxRequests = 512;

    // Slow downloads and waits must leave room for the requests of monitors.
    private const int MaxDownloads = 128;

    // Readers share the replica's queue with the application.
    private const int MaxQueries = 16;
    private const int MaxRetries = 10;

    private readonly Channel<bool> _requests = Channel.CreateBounded<bool>(MaxRequests);
    private readonly Channel<bool> _downloads = Channel.CreateBounded<bool>(MaxDownloads);
    private readonly Channel<bool> _queries = Channel.CreateBounded<bool>(MaxQueries);

    public async Task Serve(HttpContext http)
    {
        http.Response.Headers.CacheControl = "no-store";
        try
        {
            await (ReplicatedLedgers.Get(http.RequestServices.GetRequiredService<ActorSystem>()).Find(name) is { } ledger
                ? Admit(_requests, http, () => Respond(ledger, http))
                : Refuse(http, $"This node has not started the ledger {name}.")).ConfigureAwait(false);
        }
        catch (AkkaException)
        {
            // The message may name the members' addresses.
            await Refuse(http, "The ledger's replica does not answer. Try again, or ask another member.").ConfigureAwait(false);
        }
    }

    private static async Task Admit(Channel<bool> slots, HttpContext http, Func<Task> respond)
    {
        if (!slots.Writer.TryWrite(true))
        {
            await Refuse(http, "This node serves too many readers. Try again, or ask another member.").ConfigureAwait(false);
            return;
        }

        try
        {
            await respond().ConfigureAwait(false);
        }
        finally
        {
            slots.Reader.TryRead(out _);
        }
    }

    private static Task Refuse(HttpContext http, string text)
    {
        var headers = http.Response.Headers;
        (headers.CacheControl, headers.ETag, headers.RetryAfter) = ("no-store", default, "1");
        return Results.Text(text, statusCode: StatusCodes.Status503ServiceUnavailable).ExecuteAsync(http);
    }

    /// <summary>Sets the headers by which a tile is cached. Returns true if the client already has it.</summary>
    private static bool AllowCaching(HttpContext http, string path, string originId)
    {
        // Without an origin's id in its path, a tile may change at a fork.
        var tag = new EntityTagHeaderValue($"\"{originId}\"");
        var lifetime = ResourceReader.HasOrigin(path) ? "max-age=31536000, immutable" : "max-age=60";

        // A shared cache would pass a tile that needs a login on to other clients.
        http.Response.Headers.CacheControl = http.User.Identity is { IsAuthenticated: true } ? $"private, {lifetime}" : lifetime;
        http.Response.Headers.ETag = tag.ToString();
        return http.Request.GetTypedHeaders().IfNoneMatch.Any(known => known.Compare(tag, useStrongComparison: false));
    }

    private async Task Respond(LedgerClient ledger, HttpContext http)
    {
        var path = (string?)http.Request.RouteValues["path"] ?? "";
        var (reader, recency) = (ledger.Resources(localIndex: 0, http.RequestAborted), Recency.Unknown);

        // Only the checkpoint changes, so any copy may serve another resource that it has.
        var page = ResourceReader.IsCheckpoint(path) ? null : await Query(() => reader.Open(path), http).ConfigureAwait(false);
        if (page is null)
        {
            (var index, recency) = await Query(ledger.Copy.CatchUp, http).ConfigureAwait(false);
            reader = ledger.Resources(index, http.RequestAborted);
            if (ResourceReader.IsCheckpoint(path))
                await ledger.Pending.Wait(await Query(reader.Head, http).ConfigureAwait(false)).ConfigureAwait(false);
            page = await Query(() => reader.Open(path), http).ConfigureAwait(false);
        }

        // Behind a load balancer, the reader may have its checkpoint from a member that is ahead. It would take 404 for a loss.
        if (page is null && !ResourceReader.IsPolicyProbe(path) && recency != Recency.Current)
        {
            (page, var isKnown) = recency == Recency.Following ? await WaitFor(ledger, reader, path, http).ConfigureAwait(false) : default;
            if (!isKnown)
            {
                await Refuse(http, "This member's copy of the ledger may lag. Try again, or ask another member.").ConfigureAwait(false);
                return;
            }
        }

        if (page is null && (await Query(reader.Head, http).ConfigureAwait(false)).Round is null)
        {
            await Refuse(http, "This member's copy of the ledger is still empty. Try again, or ask another member.").ConfigureAwait(false);
            return;
        }

        if (await Query(() => reader.SuccessorOf(path), http).ConfigureAwait(false) is { } successor)
        {
            // A relative link stays right behind a proxy that changes the prefix.
            var root = string.Concat(Enumerable.Repeat("../", path.Count(static one => one == '/')));
            http.Response.Headers.Link = $"<{root}{successor}/checkpoint>; rel=\"successor-version\"";
        }

        if (page is null || (page.TileOrigin is { } originId && AllowCaching(http, path, originId)))
        {
            http.Response.StatusCode = page is null ? StatusCodes.Status404NotFound : StatusCodes.Status304NotModified;
            return;
        }

        var body = new ResourceResult(page, next => Query(next, http));
        await (page.Next is null ? body.ExecuteAsync(http) : Admit(_downloads, http, () => body.ExecuteAsync(http))).ConfigureAwait(false);
    }

    /// <summary>Gives a resource a moment to arrive. The result is unknown if too many readers wait.</summary>
    private async Task<(ResourcePage? Page, bool IsKnown)> WaitFor(
        LedgerClient ledger, ResourceReader reader, string path, HttpContext http)
    {
        if (!_downloads.Writer.TryWrite(true))
            return default;
        try
        {
            ResourcePage? page = null;
            for (var retries = 0; page is null && retries < MaxRetries; retries++)
            {
                await ledger.Calls.BeforeRetry(http.RequestAborted).ConfigureAwait(false);
                page = await Query(() => reader.Open(path), http).ConfigureAwait(false);
            }

            return (page, true);
        }
        finally
        {
            _downloads.Reader.TryRead(out _);
        }
    }

    private async Task<T> Query<T>(Func<Task<T>> read, HttpContext http)
    {
        await _queries.Writer.WriteAsync(true, http.RequestAborted).ConfigureAwait(false);
        try
        {
            return await read().ConfigureAwait(false);
        }
        finally
        {
            _queries.Reader.TryRead(out _);
        }
    }
}
