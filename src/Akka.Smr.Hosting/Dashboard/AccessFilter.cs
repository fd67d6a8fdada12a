using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>
/// Guards the admin endpoints. Authorization itself is up to the application. This filter only rejects all requests until the application
/// has configured authorization, and protects changes against cross-site request forgery.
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

    /// <summary>Returns the error response for a rejected request; null if the request is allowed.</summary>
    public async Task<IResult?> Check(HttpContext http)
    {
        var metadata = http.GetEndpoint()?.Metadata;
        var isConfigured = metadata is not null && (metadata.GetMetadata<IAllowAnonymous>() ?? metadata.GetMetadata<IAuthorizeData>()
            ?? metadata.GetMetadata<AuthorizationPolicy>() ?? (object?)metadata.GetMetadata<IAuthorizationRequirementData>()) is not null;
        if (!isConfigured)
        {
            return Json.Failed(
                StatusCodes.Status403Forbidden,
                "closed",
                $"No authorization is configured for this endpoint. Call {mapMethod}(...).RequireAuthorization() in the application, or "
                + $".AllowAnonymous() if every client that can reach it may administer its groups."
                + " AllowAnonymous on an outer route group does not count.");
        }

        var isChange = !HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method);
        return !isChange || metadata!.GetMetadata<IAntiforgeryMetadata>() is { RequiresValidation: false }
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
