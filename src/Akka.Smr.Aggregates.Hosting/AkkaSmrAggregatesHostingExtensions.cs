using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting.Health;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Hosting.Defaults;
using Akka.Smr.Hosting.Health;
using Akka.Smr.Hosting.Startup;

namespace Akka.Smr.Aggregates.Hosting;

/// <summary>
/// Akka.Hosting extensions for regions of aggregates. Each call also adds the Akka.NET settings that such nodes need, as defaults: the
/// application's own settings take precedence, whether they are made before or after the call.
/// </summary>
public static class AkkaSmrAggregatesHostingExtensions
{
    /// <summary>
    /// Runs a region of aggregates on this node, and registers its actor reference under <typeparamref name="TAggregate"/> in the
    /// <see cref="ActorRegistry"/>, for <see cref="IRequiredActor{TActor}"/>. Make the same call on all nodes that may host aggregates.
    /// </summary>
    /// <remarks>
    /// A class can serve several regions. The first of them keeps the key, and typed calls reach each by its name. To register another
    /// one, use <see cref="WithAggregates{TAggregate, TKey}"/>.
    /// </remarks>
    /// <typeparam name="TAggregate">
    /// The aggregate. Its constructor parameters come from the service provider, and must be thread-safe. Command handlers may use clocks
    /// and other services. Event handlers may use only what behaves the same on every replica, such as rules and tables.
    /// </typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="region">The region's name, the same on all nodes: up to 48 letters, digits, '-' and '_'.</param>
    /// <param name="extractor">
    /// Extracts the aggregate id and the message. If null, only a <see cref="ShardingEnvelope"/> is accepted.
    /// </param>
    /// <param name="configure">Sets the options. Values in HOCON under <c>akka.smr.regions.NAME</c> need not be repeated.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithAggregates<TAggregate>(
        this AkkaConfigurationBuilder builder, string region, IMessageExtractor? extractor = null,
        Action<AggregatesOptions>? configure = null)
        where TAggregate : AggregateBase =>
        AddRegion<TAggregate>(builder, region, extractor, configure, static (registry, actor) => registry.TryRegister<TAggregate>(actor));

    /// <summary>
    /// Like <see cref="WithAggregates{TAggregate}"/>, but registers the region under <typeparamref name="TKey"/>. Use it if a class serves
    /// several regions, and you need the actor reference of each.
    /// </summary>
    /// <typeparam name="TAggregate">The aggregate.</typeparam>
    /// <typeparam name="TKey">The registry key: any type that is not registered yet.</typeparam>
    /// <inheritdoc cref="WithAggregates{TAggregate}" path="/*[self::param or self::returns]" />
    public static AkkaConfigurationBuilder WithAggregates<TAggregate, TKey>(
        this AkkaConfigurationBuilder builder, string region, IMessageExtractor? extractor = null,
        Action<AggregatesOptions>? configure = null)
        where TAggregate : AggregateBase =>
        AddRegion<TAggregate>(builder, region, extractor, configure, (registry, actor) =>
        {
            if (!registry.TryRegister<TKey>(actor))
            {
                throw new ConfigurationException(
                    $"The region \"{region}\" cannot be registered under {typeof(TKey)}, because the ActorRegistry has that key already. "
                    + $"Give each region a key of its own, as in WithAggregates<{typeof(TAggregate).Name}, OtherKey>.");
            }
        });

    /// <summary>
    /// Starts a proxy for a region on a node without aggregates, and registers it under <typeparamref name="TKey"/> in the
    /// <see cref="ActorRegistry"/>.
    /// </summary>
    /// <typeparam name="TKey">The registry key, usually the aggregate's type. The first region with a key keeps it.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="region">The region's name, as on its nodes.</param>
    /// <param name="extractor">
    /// Extracts the aggregate id and the message. If null, only a <see cref="ShardingEnvelope"/> is accepted.
    /// </param>
    /// <param name="configure">Sets the options, in particular the nodes to contact: <see cref="AggregatesProxyOptions.Members"/>.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithAggregatesProxy<TKey>(
        this AkkaConfigurationBuilder builder, string region, IMessageExtractor? extractor = null,
        Action<AggregatesProxyOptions>? configure = null)
    {
        var options = new AggregatesProxyOptions();
        configure?.Invoke(options);
        Prepare(builder, region, options);
        return builder.StartActors((system, registry) =>
        {
            registry.TryRegister<TKey>(Smr.Get(system).StartAggregatesProxy(region, extractor));
        });
    }

    private static AkkaConfigurationBuilder AddRegion<TAggregate>(
        AkkaConfigurationBuilder builder, string region, IMessageExtractor? extractor, Action<AggregatesOptions>? configure,
        Action<IActorRegistry, IActorRef> register)
        where TAggregate : AggregateBase
    {
        var options = new AggregatesOptions();
        configure?.Invoke(options);
        Prepare(builder, region, options);
        return builder.StartActors((system, registry, resolver) =>
        {
            var smr = Smr.Get(system);
            var settings = RegionSettings.Create(region, system.Settings.Config);
            var hasRole = settings.Role.Length == 0
                || system.Settings.Config.GetStringList("akka.cluster.roles", []).Contains(settings.Role);
            if (hasRole && !options.InMemory)
                StorageCheck.CheckFolder(system, $"The region \"{region}\"", options.DataFolder);
            SharedStorage.ApplyDataFolder((ExtendedActorSystem)system, settings.Group with { Name = region }, options.DataFolder);
            var effects = options.Effects.ToProps(system, resolver);
            if (effects is not null && RegionExtension.Of(system).Find(region) is { IsProxy: false })
            {
                throw new ConfigurationException(
                    $"The region \"{region}\" is registered twice, and the effect handlers of the second call would never run. Add all its "
                    + "handlers in one call of WithAggregates.");
            }

            register(registry, smr.StartAggregates(settings, resolver.Props<TAggregate>(), extractor, effects));
        });
    }

    private static void Prepare(AkkaConfigurationBuilder builder, string region, AggregatesProxyOptions options)
    {
        ArgumentNullException.ThrowIfNull(builder);
        RegionSettingsValidator.CheckName(region);
        PortCheck.AddTo(builder);
        builder.AddHocon(options.ToConfig(region), HoconAddMode.Prepend);
        FallbackConfig.AddTo(builder);
        DepartureNotice.AddTo(builder);
        ShutdownHookCheck.AddTo(builder);
        if (options.HealthChecks)
            HealthCheckNames.Register(builder, isOfRegion: true, RegionLivenessCheck.For(region), RegionReadinessCheck.For(region));
    }
}
