using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>
/// Who is let in, and whose changes are taken. Authorization itself is the application's; here stands only that nobody comes in before it
/// has said anything, and that no other site can send a change through an operator's browser.
/// </summary>
/// <param name="antiforgery">The application's, if it has one. Otherwise a header of our own serves: a page from elsewhere can't set it.</param>
/// <param name="header">What carries the token.</param>
/// <param name="call">The extension method that made the routes, for the sentence about it.</param>
internal sealed class AccessFilter(IAntiforgery? antiforgery, string header, string call)
{
    /// <summary>The header where the application has no antiforgery.</summary>
    public const string OwnHeader = "Smr-Change";

    /// <summary>Why a request is turned away; null if it is not.</summary>
    public async Task<IResult?> Refuse(HttpContext http)
    {
        var metadata = http.GetEndpoint()?.Metadata;
        var isDecided = metadata is not null && (metadata.GetMetadata<IAllowAnonymous>() ?? metadata.GetMetadata<IAuthorizeData>()
            ?? metadata.GetMetadata<AuthorizationPolicy>() ?? (object?)metadata.GetMetadata<IAuthorizationRequirementData>()) is not null;
        if (!isDecided)
        {
            return Json.Failed(
                StatusCodes.Status403Forbidden,
                "closed",
                $"Nobody has said yet who may use this. Write {call}(...).RequireAuthorization() in the application, or .AllowAnonymous() where everybody who reaches it may operate its groups."
                + " AllowAnonymous on an outer route group does not count.");
        }

        var isChange = !HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method);
        return !isChange || metadata!.GetMetadata<IAntiforgeryMetadata>() is { RequiresValidation: false } || await HasToken(http).ConfigureAwait(false)
            ? null
            : Json.Failed(
                StatusCodes.Status400BadRequest,
                "token_missing",
                "A change needs a token: GET token beside admin/ says which header to send, with which value. Send the cookie that it sets, too.");
    }

    /// <summary>What a change must bring.</summary>
    public TokenView Issue(HttpContext http) =>
        new(header, antiforgery?.GetAndStoreTokens(http).RequestToken ?? "yes");

    private async Task<bool> HasToken(HttpContext http)
    {
        // Without the header an antiforgery would look for the token in the body, which is not its to read.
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
