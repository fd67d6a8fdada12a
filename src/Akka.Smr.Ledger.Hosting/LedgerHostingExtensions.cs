using Akka.Hosting;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Dashboard.Access;
using Akka.Smr.Hosting.Startup;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Ledger.Hosting;

/// <summary>Akka.Hosting and ASP.NET Core extensions for ledgers.</summary>
public static class LedgerHostingExtensions
{
    /// <summary>
    /// Starts a ledger, whose client <see cref="ReplicatedLedgers.Client"/> returns. Make the same call on all nodes: a node whose address
    /// is not among the members starts only a proxy.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="name">The name of the ledger and of its group: up to 64 letters, digits, '-', '_' and '.'.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithLedger(
        this AkkaConfigurationBuilder builder, string name, Action<LedgerOptions>? configure = null) =>
        Add(builder, name, configure, ledgers => ledgers.Start(name));

    /// <summary>Starts a ledger whose members endorse the transactions of a contract.</summary>
    /// <inheritdoc cref="WithLedger(AkkaConfigurationBuilder, string, Action{LedgerOptions}?)" />
    public static AkkaConfigurationBuilder WithLedger<TContract>(
        this AkkaConfigurationBuilder builder, string name, Action<LedgerOptions>? configure = null)
        where TContract : LedgerContract, new() => Add(builder, name, configure, ledgers => ledgers.Start<TContract>(name));

    /// <summary>
    /// Serves the checkpoint, the tiles and all entries of a ledger, as c2sp.org/tlog-tiles defines. The routes change nothing, and read
    /// this node's copy, also without a majority. They answer with status 403 until you call <c>RequireAuthorization</c> or
    /// <c>RequireBearerToken</c> on the result, or <c>AllowAnonymous</c> for a public ledger.
    /// </summary>
    /// <param name="routes">The application.</param>
    /// <param name="prefix">The path of the ledger's URL.</param>
    /// <param name="name">The ledger's name.</param>
    public static IEndpointConventionBuilder MapLedger(this IEndpointRouteBuilder routes, string prefix, string name)
    {
        ArgumentNullException.ThrowIfNull(routes);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return AccessFilter.MapGuardedGroup(routes, prefix, AccessLevel.Published, nameof(MapLedger))
            .MapMethods("/{**path}", [HttpMethods.Get, HttpMethods.Head], new PublicLedgerRoute(name).Serve);
    }

    private static AkkaConfigurationBuilder Add(
        AkkaConfigurationBuilder builder, string name, Action<LedgerOptions>? configure, Action<ReplicatedLedgers> start)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new LedgerOptions();
        configure?.Invoke(options);
        builder.AddPackageGroup(ReplicatedLedgers.Kind, name, options.Group);
        var section = new HoconSection($"akka.smr.ledgers.{HoconSection.Quote(name)}");
        section.Add("policy", options.PolicyFile);
        section.Add("keys", options.KeyFiles);
        section.Add("keep-origin", options.KeepOrigin);
        section.Add("origin-to-end", options.OriginToEnd);
        return builder.AddHocon(section.ToConfig(), HoconAddMode.Prepend)
            .StartActors((system, _) => Task.Run(() => start(ReplicatedLedgers.Get(system))));
    }
}
