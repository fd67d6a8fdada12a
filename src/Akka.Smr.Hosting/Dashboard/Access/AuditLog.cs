using System.Security.Claims;
using Akka.Smr.Observability;
using Akka.Smr.Runtime.Names;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Akka.Smr.Hosting.Dashboard.Access;

/// <summary>Logs each request for a change or for the application's data, with its caller and its outcome.</summary>
internal sealed class AuditLog(ILogger log)
{
    private static readonly object LateStatus = new(), BodySummary = new();

    private static readonly Action<ILogger, string, string, Exception?> Requested =
        LoggerMessage.Define<string, string>(LogLevel.Information, new(1, nameof(Requested)), "{Caller} requests {Action}");

    private static readonly Action<ILogger, string, string, int, string, Exception?> Ended =
        LoggerMessage.Define<string, string, int, string>(
            LogLevel.Information, new(2, nameof(Ended)), "{Caller}: {Action} ended with status {Status}. Arguments: [{Body}]");

    private static readonly Action<ILogger, string, string, Exception?> Denied =
        LoggerMessage.Define<string, string>(LogLevel.Warning, new(3, nameof(Denied)), "{Caller} was denied {Action}");

    /// <summary>Records the outcome of a change whose response began before the outcome was known.</summary>
    public static void SetStatus(HttpContext http, int status) => http.Items[LateStatus] = status;

    /// <summary>Keeps a request's body out of the log, because it is the application's data.</summary>
    /// <param name="http">The request.</param>
    /// <param name="summary">The text to log instead.</param>
    public static HttpContext OmitBody(HttpContext http, string summary = "")
    {
        http.Items[BodySummary] = summary;
        return http;
    }

    /// <summary>Logs a denied request, within the node's limit on refusals.</summary>
    public void Deny(HttpContext http, AuditTrail node)
    {
        if (node.CountRefusal($"{http.Connection.RemoteIpAddress}"))
            Denied(log, CallerOf(http), ActionOf(http.Request), null);
    }

    /// <summary>Serves a request. The first line precedes the action, which may outlast the process.</summary>
    public async Task Record(HttpContext http, RequestBody body, Func<Task> serve)
    {
        var (caller, action, status) = (CallerOf(http), ActionOf(http.Request), StatusCodes.Status500InternalServerError);
        Requested(log, caller, action, null);
        try
        {
            await serve().ConfigureAwait(false);
            status = http.Items[LateStatus] as int? ?? http.Response.StatusCode;
        }
        finally
        {
            Ended(log, caller, action, status, http.Items[BodySummary] as string ?? OnOneLine(body.Start), null);
        }
    }

    // The query of a read can name an aggregate, which a purge could not remove from the log.
    private static string ActionOf(HttpRequest request) =>
        OnOneLine($"{request.Method} {request.PathBase}{request.Path}{(AccessFilter.IsChange(request) ? request.QueryString : default)}");

    private static string CallerOf(HttpContext http)
    {
        var user = http.User.Identity is { IsAuthenticated: true } identity
            ? identity.Name ?? http.User.FindFirstValue(ClaimTypes.NameIdentifier) ?? http.User.FindFirstValue("sub") ?? "without a name"
            : null;
        (string Kind, string? Name)[] credentials =
            [("user", user), ("certificate", http.Connection.ClientCertificate?.Subject), ("token", BearerTokens.AcceptedIn(http))];
        var names = credentials.Where(static one => one.Name is not null).Select(static one => $"{one.Kind} {one.Name}");
        return OnOneLine($"{string.Join(", ", names.DefaultIfEmpty("anonymous"))} at {http.Connection.RemoteIpAddress}");
    }

    private static string OnOneLine(string text) => Identifiers.OnOneLine(text);
}
