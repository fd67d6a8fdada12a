using System.Net.Sockets;
using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Hosting;
using KeyValue.Hosting;
using KeyValue.Options;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Done = Akka.Done;

namespace KeyValue.Http;

/// <summary>The HTTP server of a node.</summary>
internal sealed class HttpServer : IAsyncDisposable
{
    /// <summary>Clients are guaranteed a response within five seconds.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMilliseconds(4700);

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private readonly WebApplication _app;
    private readonly Metrics _metrics = new();

    private HttpServer(WebApplication app) => _app = app;

    public static async Task<HttpServer> Start(NodeOptions options, ActorSystem system, SmrClient client)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ApplicationName = nameof(KeyValue) });
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.Services.AddSingleton(system);
        builder.WebHost.ConfigureKestrel(kestrel => Configure(kestrel, options));
        var server = new HttpServer(builder.Build());
        server.Map(options, system, client);
        try
        {
            await server._app.StartAsync().ConfigureAwait(false);
            return server;
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            // IOException means that the port is in use. SocketException means that the address is not local, or that the port is
            // privileged.
            await server.DisposeAsync().ConfigureAwait(false);
            throw new OptionException($"Cannot listen for HTTP at {options.Http}: {failure.Message}");
        }
    }

    /// <summary>Stops accepting requests, and ends the requests in flight.</summary>
    public async Task<Done> Stop()
    {
        using var timeout = new CancellationTokenSource(StopTimeout);
        await _app.StopAsync(timeout.Token).ConfigureAwait(false);
        return Done.Instance;
    }

    public async ValueTask DisposeAsync()
    {
        _metrics.Dispose();
        await _app.DisposeAsync().ConfigureAwait(false);
    }

    private static void Configure(KestrelServerOptions kestrel, NodeOptions options)
    {
        foreach (var address in options.Http.Resolve())
            kestrel.Listen(address);
        kestrel.AddServerHeader = false;
        kestrel.Limits.RequestHeadersTimeout = Deadline;
        // JSON escaping can turn one byte into six. The group itself rejects a command that exceeds its limit.
        kestrel.Limits.MaxRequestBodySize = (6L * options.MaxCommandBytes) + (64 << 10);
    }

    private void Map(NodeOptions options, ActorSystem system, SmrClient client)
    {
        _app.Use(Guard);
        _app.Use(StoreApi.PreserveRawKey);
        _app.UseRouting();
        _app.MapGet("/", () => Results.Text(Resource.Text("page.html"), "text/html; charset=utf-8"));
        _app.MapGet("/v1/metrics", () => Results.Text(_metrics.Write(), "text/plain; version=0.0.4; charset=utf-8"));
        new StoreApi(client, options).Map(_app);
        // Any client that can reach this server can already write to the store, so the admin API needs no token and works from a shell.
        _app.MapSmr().AllowAnonymousFullAccess();
        _app.MapSmrGroup("/v1", NodeConfiguration.Group).AllowAnonymousFullAccess().DisableAntiforgery();
        if (options.TestHooks)
            TestApi.Map(_app, system);
    }

    /// <summary>Middleware that ensures that every request but a backup gets a JSON response before the deadline.</summary>
    private static async Task Guard(HttpContext http, RequestDelegate next)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        deadline.CancelAfter(http.Request.Path == "/v1/backup" ? Timeout.InfiniteTimeSpan : Deadline);
        http.RequestAborted = deadline.Token;
        IResult? response;
        try
        {
            await next(http).ConfigureAwait(false);
            response = http.GetEndpoint() is null || http.Response.StatusCode == StatusCodes.Status405MethodNotAllowed
                ? Unmapped(http.Response.StatusCode)
                : null;
        }
        catch (BadRequestException error)
        {
            response = Failed(error.Message, error.Status);
        }
        catch (Microsoft.AspNetCore.Http.BadHttpRequestException error)
        {
            response = Failed(error.Message, error.StatusCode);
        }
        catch (Exception failure)
        {
            response = Failed(failure is OperationCanceledException ? "timeout" : failure.Message, StatusCodes.Status503ServiceUnavailable);
        }

        if (response is not null && !http.Response.HasStarted)
            await response.ExecuteAsync(http).ConfigureAwait(false);
    }

    private static IResult Unmapped(int status) =>
        Failed(status == StatusCodes.Status405MethodNotAllowed ? "method_not_allowed" : "not_found", status);

    private static IResult Failed(string error, int status) => AnswerJson.Of(new Failure(error, null, null), status);
}
