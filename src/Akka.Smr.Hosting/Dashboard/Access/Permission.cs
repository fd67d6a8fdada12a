using Akka.Shared.Access;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Access;

/// <summary>The routes that a caller may use. Each level includes those before it.</summary>
internal enum AccessLevel
{
    /// <summary>No route.</summary>
    None,

    /// <summary>The status, with only the texts that <see cref="OpenFields"/> declares.</summary>
    Status,

    /// <summary>Also a route whose only purpose is to publish data, as that of <c>MapLedger</c>.</summary>
    Published,

    /// <summary>Also all changes, and all of the application's data.</summary>
    Operator,
}

/// <summary>The level that the application gives to one request.</summary>
/// <param name="Level">The level.</param>
/// <param name="Refusal">The reason why the level is not higher, with the remedy.</param>
/// <param name="Proof">How the request has presented its token; null if the route needs none.</param>
internal readonly record struct Permission(AccessLevel Level, string Refusal = "", TokenProof? Proof = null)
{
    private const string NoToken = "The application has passed no token to RequireBearerToken. Configure one and restart the node.";
    private const string WrongToken = "The token is missing or wrong. Send the token that the application passes to RequireBearerToken.";
    private const string ReadOnlyToken = "This token is read-only. Changes and the application's data need an administrator's token.";

    /// <summary>Evaluates the endpoint's metadata. Tokens take precedence over the application's authorization.</summary>
    /// <param name="http">The request.</param>
    /// <param name="needed">The level of the route, which selects the remedy.</param>
    /// <param name="mapMethod">The name of the extension method that has mapped the route.</param>
    public static async ValueTask<Permission> Of(HttpContext http, AccessLevel needed, string mapMethod)
    {
        var metadata = http.GetEndpoint()?.Metadata ?? EndpointMetadataCollection.Empty;
        var readers = metadata.GetMetadata<ReadOnlyTokens>()?.Tokens;
        if (readers?.Find(http.Request) is TokenProof.Bearer or TokenProof.Password)
            return new(AccessLevel.Status, ReadOnlyToken);

        // If there are only read-only tokens, the request has none of them, and is asked for one.
        var administrators = metadata.GetMetadata<BearerTokens>();
        var tokens = administrators is { IsEmpty: false } ? administrators : readers ?? administrators;
        var permission = tokens is null
            ? Of(await EndpointAudience.Of(http).ConfigureAwait(false), metadata, needed, mapMethod)
            : Of(tokens, http.Request);
        return permission.Level > AccessLevel.Status && metadata.GetMetadata<ReadOnlyAccess>() is not null
            ? new(AccessLevel.Status, $"AllowAnonymousReadOnly shows only the status. {Remedy(needed, mapMethod)}")
            : permission;
    }

    private static Permission Of(BearerTokens tokens, HttpRequest request) => tokens.IsEmpty
        ? new(AccessLevel.None, NoToken)
        : tokens.Find(request) is var proof and not TokenProof.None
            ? new(AccessLevel.Operator, Proof: proof)
            : new(AccessLevel.None, WrongToken, TokenProof.None);

    private static Permission Of(Audience audience, EndpointMetadataCollection metadata, AccessLevel needed, string mapMethod) =>
        audience switch
        {
            Audience.Selected => new(AccessLevel.Operator),
            Audience.Anonymous when metadata.GetMetadata<AnonymousFullAccess>() is not null => new(AccessLevel.Operator),
            Audience.Anonymous => new(AccessLevel.Published, $"AllowAnonymous shows only the status. {Remedy(needed, mapMethod)}"),
            Audience.LoggedIn => new(
                AccessLevel.Published,
                $"A policy that admits every user who is logged in shows only the status. {Remedy(needed, mapMethod)}"),
            _ => new(
                AccessLevel.None,
                $"No authorization is configured for this endpoint. {Remedy(needed, mapMethod)} A fallback policy does not count, nor "
                + "does AllowAnonymous on an outer route group."),
        };

    private static string Remedy(AccessLevel needed, string mapMethod) =>
        $"In the application, call {mapMethod}(...).RequireAuthorization(POLICY) with a named policy or a role, or "
        + ".RequireBearerToken(token), without an Allow method for anonymous callers. "
        + needed switch
        {
            AccessLevel.Status => "To show the status to every client, call .AllowAnonymousReadOnly().",
            AccessLevel.Published => "To publish all its data to every client, call .AllowAnonymous().",
            _ => "In development, .AllowAnonymousFullAccess() opens everything.",
        };
}
