using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Net.Http.Headers;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>Serves a backup as a download.</summary>
internal static class BackupDownload
{
    /// <summary>
    /// Writes a backup into the response. A failure before the first byte propagates, and becomes an error response. A later one aborts the
    /// connection, so that no client mistakes the partial file for a backup.
    /// </summary>
    public static async Task<IResult> Serve(HttpContext http, string name, Func<Stream, BackupOptions, CancellationToken, Task> write)
    {
        var options = new BackupOptions
        {
            WithoutEvents = QueryValues.Flag(http.Request, "without_events"),
            RequireLeader = !QueryValues.Flag(http.Request, "without_leader"),
            Except = [.. http.Request.Query["except"].OfType<string>()],
        };
        var time = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        var headers = http.Response.Headers;
        headers.CacheControl = "no-store";
        headers.ContentType = "application/octet-stream";
        headers.ContentDisposition = new ContentDispositionHeaderValue("attachment") { FileName = $"{name}-{time}.backup" }.ToString();
        try
        {
            await write(http.Response.Body, options, http.RequestAborted).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (http.Response.HasStarted)
        {
            // The client cannot be told the cause any more.
            http.RequestServices.GetService<ILogger<SmrClient>>()?.LogWarning("The download of a backup failed: {Cause}", rejected.Message);
            http.Abort();
        }
        catch when (!http.Response.HasStarted)
        {
            headers.Remove(HeaderNames.ContentDisposition);
            throw;
        }

        return Results.Empty;
    }
}
