using Akka.Smr.Hosting.Dashboard.Api;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>
/// Guards the admin endpoints. It rejects all requests until the application has configured authorization or a bearer token, checks
/// that token, and protects changes against cross-site request forgery. ASP.NET's middleware evaluates authorization policies.
/// </summary>
/// <param name="antiforgery">
/// The application's antiforgery service, if any. Without one a custom header is required, which a page from another origin cannot set.
/// </param>
/// <param name="header">The name of the header that carries the token.</param>
/// <param name="mapMethod">The name of the extension method that mapped the routes, for the error message.</param>
internal sealed class AccessFilter(IAntiforgery? antiforgery, string header, string mapMethod)
{
    /// <summary>The header name used if the application has no antiforgery service.</summary>
    public const string FallbackHeader = "Smr-Change";

    private const string NoToken = "The application has passed no token to RequireBearerToken. Configure one and restart the node.";

    private const string ReadOnly = "AllowAnonymousReadOnly permits no changes and no access to the application's data. Map the routes "
        + "again under another path, with RequireBearerToken or RequireAuthorization.";

    private const string ReadOnlyToken = "This token is read-only. Changes and the application's data need an administrator's token.";

    public static bool IsChange(HttpRequest request) => !HttpMethods.IsGet(request.Method) && !HttpMethods.IsHead(request.Method);

    /// <summary>Returns the error response for a rejected request; null if the request is allowed.</summary>
    /// <param name="http">The request.</param>
    /// <param name="isProtected">True for a route that returns the application's data or can discard it.</param>
    public async Task<IResult?> Check(HttpContext http, bool isProtected)
    {
        var metadata = http.GetEndpoint()?.Metadata ?? EndpointMetadataCollection.Empty;
        var isChange = IsChange(http.Request);
        var readers = metadata.GetMetadata<ReadOnlyTokens>()?.Tokens;
        if (readers?.Find(http.Request) is TokenProof.Bearer or TokenProof.Password)
            return isChange || isProtected ? Json.Failed(StatusCodes.Status403Forbidden, "closed", ReadOnlyToken) : null;

        // If there are only read-only tokens, the request has none of them, and is asked for one.
        var administrators = metadata.GetMetadata<BearerTokens>();
        var tokens = administrators is { IsEmpty: false } ? administrators : readers ?? administrators;
        if ((tokens is null ? WhyClosed(metadata, isProtected) : tokens.IsEmpty ? NoToken : null) is { } reason)
            return Json.Failed(StatusCodes.Status403Forbidden, "closed", reason);

        var proof = tokens?.Find(http.Request);
        if (proof == TokenProof.None)
        {
            http.Response.Headers.WWWAuthenticate = BearerTokens.Challenge;
            return Json.Failed(
                StatusCodes.Status401Unauthorized,
                "unauthorized",
                "The token is missing or wrong. Send the token that the application passes to RequireBearerToken.");
        }

        if ((isChange || isProtected) && metadata.GetMetadata<ReadOnlyAccess>() is not null)
            return Json.Failed(StatusCodes.Status403Forbidden, "closed", ReadOnly);
        return !isChange || proof == TokenProof.Bearer || metadata.GetMetadata<IAntiforgeryMetadata>() is { RequiresValidation: false }
            || await HasToken(http).ConfigureAwait(false)
            ? null
            : Json.Failed(
                StatusCodes.Status400BadRequest,
                "token_missing",
                "A change needs a token: GET token (a sibling route of admin/) returns the header name and value to send. "
                + "Also send the cookie that it sets.");
    }

    /// <summary>Issues the header name and token that a change request must send.</summary>
    public TokenView Issue(HttpContext http) =>
        new(header, antiforgery?.GetAndStoreTokens(http).RequestToken ?? "yes");

    private string? WhyClosed(EndpointMetadataCollection metadata, bool isProtected)
    {
        if (metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            return isProtected && metadata.GetMetadata<AnonymousFullAccess>() is null
                ? "This route returns the application's data or can discard it, so AllowAnonymous does not open it. Call "
                    + $"{mapMethod}(...).RequireBearerToken(token) or .RequireAuthorization() instead, or .AllowAnonymousFullAccess() "
                    + "in development."
                : null;
        }

        return (metadata.GetMetadata<IAuthorizeData>() ?? metadata.GetMetadata<AuthorizationPolicy>()
            ?? (object?)metadata.GetMetadata<IAuthorizationRequirementData>()) is null
            ? $"No authorization is configured for this endpoint. Call {mapMethod}(...).RequireAuthorization() or "
                + ".RequireBearerToken(token) in the application, or .AllowAnonymous() if every client that can reach it may administer "
                + "its groups and add a member, which receives all data. .AllowAnonymousReadOnly() shows only the status. "
                + "AllowAnonymous on an outer route group does not count."
            : null;
    }

    private async Task<bool> HasToken(HttpContext http)
    {
        // Without the header, the antiforgery service would consume the request body in search of the token.
        if (!http.Request.Headers.ContainsKey(header))
            return false;
        if (antiforgery is null)
            return true;
        try
        {
            await antiforgery.ValidateRequestAsync(http).ConfigureAwait(false);
            return true;
        }
        catch (AntiforgeryValidationException)
        {
            return false;
        }
    }
}
