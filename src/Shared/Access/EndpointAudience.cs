using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Shared.Access;

/// <summary>The callers that ASP.NET's authorization lets through to an endpoint.</summary>
internal enum Audience
{
    /// <summary>The application has configured nothing for the endpoint. A fallback policy does not count.</summary>
    Undecided,

    /// <summary>Every client.</summary>
    Anonymous,

    /// <summary>Every user of the application, which includes its customers.</summary>
    LoggedIn,

    /// <summary>The users of a named policy, of a role, or of a requirement that was written for the endpoint.</summary>
    Selected,
}

/// <summary>Classifies an endpoint's authorization. ASP.NET's middleware has already enforced it.</summary>
internal static class EndpointAudience
{
    public static async ValueTask<Audience> Of(HttpContext http)
    {
        var metadata = http.GetEndpoint()?.Metadata ?? EndpointMetadataCollection.Empty;
        if (metadata.GetMetadata<IAllowAnonymous>() is not null)
            return Audience.Anonymous;
        var attributes = metadata.GetOrderedMetadata<IAuthorizeData>();
        var policies = metadata.GetOrderedMetadata<AuthorizationPolicy>();
        var hasRequirement = metadata.GetMetadata<IAuthorizationRequirementData>() is not null;
        var isConfigured = attributes.Count > 0 || policies.Count > 0 || hasRequirement;
        if (!isConfigured || http.RequestServices.GetService<IAuthorizationPolicyProvider>() is not { } provider)
            return Audience.Undecided;

        var isNamed = attributes.Any(static one => !string.IsNullOrWhiteSpace(one.Policy) || !string.IsNullOrWhiteSpace(one.Roles));
        var demandsMore = policies.SelectMany(static one => one.Requirements)
            .Any(static one => one is not DenyAnonymousAuthorizationRequirement);
        if (isNamed || demandsMore || hasRequirement)
            return Audience.Selected;

        // The default policy guards the application's ordinary pages. Every customer has its claims, such as an API's scope.
        var usesDefault = policies.Count == 0;
        return usesDefault && (await provider.GetDefaultPolicyAsync().ConfigureAwait(false)).Requirements.Any(IsRole)
            ? Audience.Selected
            : Audience.LoggedIn;
    }

    private static bool IsRole(IAuthorizationRequirement requirement) => requirement is RolesAuthorizationRequirement;
}
