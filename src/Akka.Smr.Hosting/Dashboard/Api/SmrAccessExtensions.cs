using Akka.Smr.Hosting.Dashboard.Access;
using Microsoft.AspNetCore.Builder;

namespace Akka.Smr.Hosting;

/// <summary>
/// Controls access to the routes of <c>MapSmr</c>, <c>MapSmrGroup</c>, <c>MapSmrRegion</c> and <c>MapLedger</c> in applications without
/// ASP.NET authentication.
/// </summary>
public static class SmrAccessExtensions
{
    /// <summary>
    /// Opens the routes to requests with the header <c>Authorization: Bearer TOKEN</c>, and answers all others with status 401. A browser
    /// asks for the token as a password, with any user name. Serve the routes over HTTPS, or only on a trusted network.
    /// </summary>
    /// <param name="routes">The result of <c>MapSmr</c>, <c>MapSmrGroup</c> or <c>MapSmrRegion</c>.</param>
    /// <param name="tokens">
    /// The accepted tokens; pass two while you replace one. Null and empty values are ignored, so that they can come directly from the
    /// configuration. Without any token, every request gets status 403.
    /// </param>
    /// <returns>The same builder.</returns>
    /// <exception cref="ArgumentException">A token has fewer than 16 characters, or one that is not visible ASCII.</exception>
    public static IEndpointConventionBuilder RequireBearerToken(this IEndpointConventionBuilder routes, params string?[] tokens) =>
        Apply(routes, new BearerTokens(tokens ?? []), nameof(RequireBearerToken));

    /// <summary>
    /// Accepts further tokens, which show the status and the dashboard, but neither read the application's data nor change anything. A
    /// request without an accepted token gets status 401, so pass the administrators' tokens to <see cref="RequireBearerToken"/>.
    /// </summary>
    /// <param name="routes">The result of <c>MapSmr</c>, <c>MapSmrGroup</c> or <c>MapSmrRegion</c>.</param>
    /// <param name="tokens">The tokens. Null and empty values are ignored. A token that is in both lists is read-only.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="ArgumentException">A token has fewer than 16 characters, or one that is not visible ASCII.</exception>
    public static IEndpointConventionBuilder AllowReadOnlyToken(this IEndpointConventionBuilder routes, params string?[] tokens) =>
        Apply(routes, new ReadOnlyTokens(new BearerTokens(tokens ?? [])), nameof(AllowReadOnlyToken));

    /// <summary>
    /// Opens all routes to every client that can reach them, for development. Unlike <c>AllowAnonymous</c>, this includes all changes,
    /// and the routes that return the application's data.
    /// </summary>
    /// <param name="routes">The result of <c>MapSmr</c>, <c>MapSmrGroup</c> or <c>MapSmrRegion</c>.</param>
    /// <returns>The same builder.</returns>
    public static IEndpointConventionBuilder AllowAnonymousFullAccess(this IEndpointConventionBuilder routes) =>
        Apply(routes, new AnonymousFullAccess(), nameof(AllowAnonymousFullAccess)).AllowAnonymous();

    /// <summary>
    /// Lets every client see the status, but neither read the application's data nor change anything. A fault is shown by its kind, without
    /// its text. On these routes, <c>AllowAnonymous</c> without a token has the same effect.
    /// </summary>
    /// <param name="routes">The result of <c>MapSmr</c>, <c>MapSmrGroup</c> or <c>MapSmrRegion</c>.</param>
    /// <returns>The same builder.</returns>
    public static IEndpointConventionBuilder AllowAnonymousReadOnly(this IEndpointConventionBuilder routes) =>
        Apply(routes, new ReadOnlyAccess(), nameof(AllowAnonymousReadOnly)).AllowAnonymous();

    private static IEndpointConventionBuilder Apply(IEndpointConventionBuilder routes, object metadata, string method)
    {
        ArgumentNullException.ThrowIfNull(routes);
        routes.Add(endpoint =>
        {
            // Only these routes evaluate the metadata. Any other endpoint would appear to be protected, and be open.
            if (!endpoint.Metadata.OfType<OperatorRoute>().Any())
                throw new InvalidOperationException(
                    $"{method} cannot be applied to {endpoint.DisplayName}: call it directly on the result of MapSmr, MapSmrGroup, "
                    + "MapSmrRegion or MapLedger.");
            endpoint.Metadata.Add(metadata);
        });
        return routes;
    }
}
