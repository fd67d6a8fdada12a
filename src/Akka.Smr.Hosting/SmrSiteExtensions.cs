using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Hosting.Defaults;
using Akka.Smr.Hosting.Sites;
using Akka.Smr.Hosting.Startup;
using Akka.Smr.Protocol.Sites;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Hosting;

/// <summary>Akka.Hosting and ASP.NET extensions for a deployment with a primary and a standby site.</summary>
public static class SmrSiteExtensions
{
    /// <summary>
    /// Makes this node part of one of two sites. The standby site follows all groups and regions of the primary site. Make the call on all
    /// nodes of both sites, and give each group and region the nodes of the node's own site as its members.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">Sets the options. Values in HOCON under <c>akka.smr.site</c> need not be repeated.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="ConfigurationException"><see cref="SiteOptions.MaxLag"/> is not positive.</exception>
    public static AkkaConfigurationBuilder WithSite(this AkkaConfigurationBuilder builder, Action<SiteOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new SiteOptions();
        configure?.Invoke(options);
        if (options.MaxLag <= TimeSpan.Zero)
            throw new ConfigurationException($"The site's MaxLag must be positive, but was {options.MaxLag}.");
        builder.AddHocon(options.ToConfig(), HoconAddMode.Prepend).AddSetup(new SiteSetup(options.MaxLag));
        FallbackConfig.AddTo(builder);
        if (options.HealthChecks)
            builder.WithHealthCheck(SiteCheck.Registration());

        // A node without groups must also take part in the site.
        return builder.StartActors((system, _) =>
        {
            StorageCheck.CheckSite(system, options.DataFolder);
            if (!Smr.Get(system).Site.Settings.IsEnabled)
                throw new ConfigurationException("WithSite needs the name of this node's site. Set options.Name or akka.smr.site.name.");
        });
    }

    /// <summary>
    /// Makes the primary site serve only under a lease, so that a promotion can wait for its end and needs no confirmation that the old
    /// site is stopped. Make the call on all nodes of both sites, and without <see cref="WithSite"/> on the nodes of a third site.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">Sets the options. Values in HOCON under <c>akka.smr.site.lease</c> need not be repeated.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithSiteLease(this AkkaConfigurationBuilder builder, Action<SiteLeaseOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new SiteLeaseOptions();
        configure?.Invoke(options);
        FallbackConfig.AddTo(builder.AddHocon(options.ToConfig(), HoconAddMode.Prepend));

        // On a node of the third site, the extension starts the lease's group.
        return builder.StartActors(static (system, _) =>
        {
            if (!Smr.Get(system).Site.Settings.Lease.IsEnabled)
                throw new ConfigurationException("WithSiteLease needs the nodes of the third site. Set options.Members.");
        });
    }

    /// <summary>
    /// Serves a probe with which a load balancer finds the primary site. It answers GET and HEAD with status 200 if this node's site is
    /// the primary and holds any lease, or if no site is configured, and with 503 otherwise. The body is the role. It asks no other node,
    /// and needs no authorization.
    /// </summary>
    /// <param name="endpoints">The application. Its services must contain the <see cref="ActorSystem"/>.</param>
    /// <param name="pattern">The probe's route.</param>
    /// <returns>A builder for conventions that apply to the route.</returns>
    public static IEndpointConventionBuilder MapSmrPrimaryProbe(this IEndpointRouteBuilder endpoints, string pattern = "/healthz/primary")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        return endpoints.MapMethods(pattern, [HttpMethods.Get, HttpMethods.Head], static http =>
        {
            var system = http.RequestServices.GetRequiredService<ActorSystem>();
            var role = Smr.Get(system).Site.Role;
            var isOpen = role is SiteRole.Primary or SiteRole.None
                && !SiteContext.Of(system).LacksLease && !system.WhenTerminated.IsCompleted;
            http.Response.Headers.CacheControl = "no-store";
            var status = isOpen ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
            return Results.Text(SiteSummary.NameOf(role), statusCode: status).ExecuteAsync(http);
        });
    }
}
