using Akka.Actor;
using Akka.Smr.Ledger.Clients;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Ledger.Hosting;

/// <summary>Writes a resource one page at a time, as fast as the client reads it.</summary>
/// <param name="first">The first page.</param>
/// <param name="read">Runs the read of each further page.</param>
internal sealed class ResourceResult(ResourcePage first, Func<Func<Task<ResourcePage>>, Task<ResourcePage>> read) : IResult
{
    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = first.TileOrigin is null ? "text/plain; charset=utf-8" : "application/octet-stream";
        response.ContentLength = first.Next is null ? first.Bytes.Length : null;
        response.Headers.XContentTypeOptions = "nosniff";
        if (HttpMethods.IsHead(httpContext.Request.Method))
            return;
        try
        {
            for (var page = first; page is not null; page = page.Next is { } next ? await read(next).ConfigureAwait(false) : null)
                await response.Body.WriteAsync(page.Bytes, httpContext.RequestAborted).ConfigureAwait(false);
        }
        catch (AkkaException)
        {
            // A cache would keep a truncated body that ends normally.
            httpContext.Abort();
        }
    }
}
