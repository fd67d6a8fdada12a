using Akka.Smr;
using KeyValue.Options;
using KeyValue.Store;
using Microsoft.AspNetCore.Http.Features;

namespace KeyValue.Http;

/// <summary>The client API: commands and reads.</summary>
internal sealed class StoreApi(SmrClient client, NodeOptions options)
{
    private const string ReadPath = "/v1/kv";
    private const string KeyPath = ReadPath + "/";

    public void Map(WebApplication app)
    {
        app.MapPost("/v1/cmd", Run);
        app.MapGet(ReadPath, Read);
    }

    /// <summary>
    /// Middleware that treats everything below the key path as a key. Otherwise the server would resolve dot segments before routing: the
    /// key ".." would match no route, and other keys would match a different route.
    /// </summary>
    public static Task PreserveRawKey(HttpContext http, RequestDelegate next)
    {
        if (KeyIn(PathOf(http)) is not null)
            http.Request.Path = ReadPath;
        return next(http);
    }

    private async Task<IResult> Run(HttpRequest request, CancellationToken deadline)
    {
        CommandRequest parsed;
        try
        {
            using var body = await Body.Read(request, deadline).ConfigureAwait(false);
            parsed = CommandRequest.Read(body.RootElement, options);
        }
        catch (BadRequestException error)
        {
            return Outcomes.Refused(error.Status, error.Message);
        }

        try
        {
            // With a session or a key, the command is applied once, however often and through whichever node it is retried.
            var key = request.Headers["Idempotency-Key"].ToString();
            var result = parsed.Session is { } session ? client.Execute<object>(parsed.Command, session, parsed.Sequence, deadline)
                : key.Length > 0 ? client.ExecuteWithKey<object>(parsed.Command, key, deadline)
                : client.Execute<object>(parsed.Command, deadline);
            return Outcomes.OfCommand(await result.ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            return Outcomes.UnknownOutcome(failure.Message);
        }
    }

    private async Task<IResult> Read(HttpContext http, string? read, CancellationToken deadline)
    {
        ReadConsistency? consistency = read switch
        {
            null or "" => null,
            "linearizable" => ReadConsistency.Linearizable,
            "lease" => ReadConsistency.Lease,
            "local" => ReadConsistency.Local,
            _ => throw new BadRequestException($"read must be linearizable, lease or local, but was [{read}]"),
        };
        var key = KeyOf(http);
        if (key.Length == 0 || !Limits.Fits(key, Limits.KeyBytes))
            throw new BadRequestException($"the key must be 1 to {Limits.KeyBytes} bytes long");
        return Outcomes.OfQuery(await client.Query<Text>(new Get(key), consistency, deadline).ConfigureAwait(false));
    }

    /// <summary>
    /// Returns the key exactly as the client sent it: from the path, or from the query string, because many clients resolve dot segments in
    /// paths themselves.
    /// </summary>
    private static string KeyOf(HttpContext http) =>
        KeyIn(PathOf(http)) is { Length: > 0 } key ? Uri.UnescapeDataString(key) : http.Request.Query["key"].ToString();

    /// <summary>Returns the part after the key path, still URL-encoded, or null for any other path.</summary>
    private static string? KeyIn(string path) => path.StartsWith(KeyPath, StringComparison.Ordinal) ? path[KeyPath.Length..] : null;

    /// <summary>
    /// Returns the path of the raw request target, without the query string. A request from a proxy has the scheme and host before the
    /// path.
    /// </summary>
    private static string PathOf(HttpContext http)
    {
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var end = target.IndexOf('?', StringComparison.Ordinal);
        var path = end < 0 ? target : target[..end];
        var server = path.IndexOf("://", StringComparison.Ordinal);
        if (path.StartsWith('/') || server < 0)
            return path;
        var start = path.IndexOf('/', server + 3);
        return start < 0 ? "/" : path[start..];
    }
}
