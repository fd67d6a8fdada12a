using Akka.Actor;
using Akka.Smr.Observability;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Akka.Smr.Hosting.Dashboard.Access;

/// <summary>
/// Guards routes. It rejects a request whose <see cref="Permission"/> is too low, and protects changes against cross-site request forgery.
/// </summary>
/// <param name="services">The application's services.</param>
/// <param name="mapMethod">The name of the extension method that mapped the routes, for the error message.</param>
internal sealed class AccessFilter(IServiceProvider services, string mapMethod)
{
    // Without an antiforgery service a custom header is required, which a page from another origin cannot set.
    private const string FallbackHeader = "Smr-Change";

    private readonly IAntiforgery? _antiforgery = services.GetService<IAntiforgery>();

    public AuditLog Audit { get; } = new(services.GetRequiredService<ILoggerFactory>().CreateLogger(AuditTrail.Category));

    /// <summary>The name of the header that carries the antiforgery token; null if the application has removed it.</summary>
    public string? Header => _antiforgery is null
        ? FallbackHeader
        : services.GetRequiredService<IOptions<AntiforgeryOptions>>().Value.HeaderName;

    public static bool IsChange(HttpRequest request) => !HttpMethods.IsGet(request.Method) && !HttpMethods.IsHead(request.Method);

    /// <summary>Creates a route group for handlers that call <see cref="Admit"/>.</summary>
    public static RouteGroupBuilder MapGroup(IEndpointRouteBuilder endpoints, string pattern)
    {
        var routes = endpoints.MapGroup(pattern);
        ((IEndpointConventionBuilder)routes).Add(RemoveInheritedAllowAnonymous);
        return routes.WithMetadata(new OperatorRoute());
    }

    /// <summary>Creates a route group whose endpoints all need one level, whatever their handlers are.</summary>
    public static RouteGroupBuilder MapGuardedGroup(IEndpointRouteBuilder endpoints, string pattern, AccessLevel needed, string mapMethod)
    {
        var filter = new AccessFilter(endpoints.ServiceProvider, mapMethod);
        var routes = MapGroup(endpoints, pattern);
        ((IEndpointConventionBuilder)routes).Add(endpoint =>
        {
            var serve = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = async http =>
            {
                if (await filter.Admit(http, needed).ConfigureAwait(false) != AccessLevel.None)
                    await serve(http).ConfigureAwait(false);
            };
        });
        return routes;
    }

    /// <summary>Returns the caller's level if it suffices. Otherwise it sends the refusal, and returns <c>None</c>.</summary>
    /// <param name="http">The request.</param>
    /// <param name="needed">The route's level. A change always needs an operator.</param>
    public async Task<AccessLevel> Admit(HttpContext http, AccessLevel needed)
    {
        needed = IsChange(http.Request) ? AccessLevel.Operator : needed;
        var permission = await Permission.Of(http, needed, mapMethod).ConfigureAwait(false);
        var refusal = permission.Level < needed ? Refuse(http, permission) : await CheckForgery(http, permission).ConfigureAwait(false);
        if (refusal is null)
            return permission.Level;

        // A token can also be guessed at the status. A browser's first request has no token yet.
        if (needed > AccessLevel.Status || http.Request.Headers.Authorization.Count > 0)
            Audit.Deny(http, AuditTrail.Of(services.GetRequiredService<ActorSystem>()));
        http.Response.Headers.CacheControl = "no-store";
        await refusal.ExecuteAsync(http).ConfigureAwait(false);
        return AccessLevel.None;
    }

    /// <summary>Issues the header name and token that a change request must send.</summary>
    public TokenView Issue(HttpContext http) => new(Header!, _antiforgery?.GetAndStoreTokens(http).RequestToken ?? "yes");

    /// <summary>
    /// ASP.NET skips authorization for an endpoint with any <see cref="IAllowAnonymous"/>, even an inherited one. This convention runs
    /// after those of outer groups, and before those that the application adds to the returned builder.
    /// </summary>
    private static void RemoveInheritedAllowAnonymous(EndpointBuilder endpoint)
    {
        foreach (var inherited in endpoint.Metadata.OfType<IAllowAnonymous>().ToArray())
            endpoint.Metadata.Remove(inherited);
    }

    private static IResult Refuse(HttpContext http, Permission permission)
    {
        if (permission.Proof != TokenProof.None)
            return Json.Failed(StatusCodes.Status403Forbidden, "closed", permission.Refusal);
        http.Response.Headers.WWWAuthenticate = BearerTokens.Challenge;
        return Json.Failed(StatusCodes.Status401Unauthorized, "unauthorized", permission.Refusal);
    }

    private async Task<IResult?> CheckForgery(HttpContext http, Permission permission)
    {
        var isExempt = !IsChange(http.Request) || permission.Proof == TokenProof.Bearer
            || http.GetEndpoint()?.Metadata.GetMetadata<IAntiforgeryMetadata>() is { RequiresValidation: false };
        return isExempt || await HasToken(http).ConfigureAwait(false)
            ? null
            : Json.Failed(
                StatusCodes.Status400BadRequest,
                "token_missing",
                "A change needs a token: GET token (a sibling route of admin/) returns the header name and value to send. "
                + "Also send the cookie that it sets.");
    }

    private async Task<bool> HasToken(HttpContext http)
    {
        // Without the header, the antiforgery service would consume the request body in search of the token.
        if (Header is not { } header || !http.Request.Headers.ContainsKey(header))
            return false;
        if (_antiforgery is null)
            return true;
        try
        {
            await _antiforgery.ValidateRequestAsync(http).ConfigureAwait(false);
            return true;
        }
        catch (AntiforgeryValidationException)
        {
            return false;
        }
    }
}
