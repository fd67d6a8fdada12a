using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Hosting;
using Akka.Smr.Hosting.Defaults;
using Akka.Smr.Hosting.Startup;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Hosting;

/// <summary>
/// Akka.Hosting extensions for replicated actors. Each call also adds the Akka.NET settings that such nodes need
/// (<see cref="SmrDefaults.Config"/>), as defaults: the application's own settings take precedence, whether they are made before or after
/// the call.
/// </summary>
public static class AkkaSmrHostingExtensions
{
    /// <summary>
    /// Runs a replicated actor on this node, and registers its actor reference under <typeparamref name="TActor"/> in the
    /// <see cref="ActorRegistry"/>, for <see cref="IRequiredActor{TActor}"/>. Make the same call on all nodes: a node whose address is not
    /// among the members starts only a proxy.
    /// </summary>
    /// <typeparam name="TActor">
    /// The state machine. Its constructor parameters come from the service provider and must behave the same on every replica: rules and
    /// tables are suitable; clocks, databases and clients of other services are not.
    /// </typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, the same on all nodes: up to 64 letters, digits, '-', '_' and '.'.</param>
    /// <param name="configure">Sets the options. Values in HOCON under <c>akka.smr.groups.NAME</c> need not be repeated.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActor<TActor>(
        this AkkaConfigurationBuilder builder, string groupName, Action<ReplicatedActorOptions>? configure = null)
        where TActor : StateMachineBase
    {
        var options = new ReplicatedActorOptions();
        configure?.Invoke(options);
        return builder.WithReplicatedActor<TActor>(groupName, options);
    }

    /// <summary>Runs a replicated actor on this node, with an existing options object.</summary>
    /// <typeparam name="TActor">The state machine.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name.</param>
    /// <param name="options">The options.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActor<TActor>(
        this AkkaConfigurationBuilder builder, string groupName, ReplicatedActorOptions options)
        where TActor : StateMachineBase =>
        builder.WithReplicatedActor<TActor>(groupName, static (_, _, resolver) => resolver.Props<TActor>(), options);

    /// <summary>Runs a replicated actor on this node, from Props that are created after the actor system has started.</summary>
    /// <typeparam name="TKey">The key under which the actor reference is registered in the <see cref="ActorRegistry"/>.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, the same on all nodes.</param>
    /// <param name="propsFactory">Creates the Props of the state machine.</param>
    /// <param name="options">The options; null to use the HOCON settings.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActor<TKey>(
        this AkkaConfigurationBuilder builder,
        string groupName,
        Func<ActorSystem, IActorRegistry, IDependencyResolver, Props> propsFactory,
        ReplicatedActorOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(propsFactory);
        options ??= new ReplicatedActorOptions();
        builder.AddGroup(groupName, options);
        var starter = new GroupStarter(groupName, options);
        return builder.StartActors(async (system, registry, resolver) =>
            registry.Register<TKey>(
                await starter.Start(system, propsFactory(system, registry, resolver), options.Effects.ToProps(system, resolver))
                    .ConfigureAwait(false)));
    }

    /// <summary>Runs a replicated actor on this node, from the given Props.</summary>
    /// <typeparam name="TKey">The key under which the actor reference is registered in the <see cref="ActorRegistry"/>.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, the same on all nodes.</param>
    /// <param name="actorProps">The Props of the state machine.</param>
    /// <param name="options">The options; null to use the HOCON settings.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActor<TKey>(
        this AkkaConfigurationBuilder builder, string groupName, Props actorProps, ReplicatedActorOptions? options = null) =>
        builder.WithReplicatedActor<TKey>(groupName, (_, _, _) => actorProps, options);

    /// <summary>
    /// Sets this node's zone, <c>akka.smr.zone</c>, for all its groups, regions and services. Reads that any replica may answer then prefer
    /// a replica in that zone.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="zone">
    /// Any text, such as the name of a rack or an availability zone. It is case-sensitive. Null or an empty text changes nothing, so that
    /// the value can come from a variable that only some environments set.
    /// </param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithSmrZone(this AkkaConfigurationBuilder builder, string? zone)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (string.IsNullOrEmpty(zone))
            return builder;
        ArgumentException.ThrowIfNullOrWhiteSpace(zone);
        var node = new HoconSection("akka.smr");
        node.Add("zone", zone);
        return builder.AddHocon(node.ToConfig(), HoconAddMode.Prepend);
    }

    /// <summary>
    /// Adds the recommended settings that affect the whole process, which no other call changes. The application's own settings take
    /// precedence, whether they are made before or after the call.
    /// </summary>
    /// <remarks>
    /// <c>akka.smr.low-latency-gc = on</c> runs full garbage collections in the background; see <see cref="SmrGarbageCollection"/>.
    /// <c>akka.coordinated-shutdown.run-by-clr-shutdown-hook = off</c> leaves the shutdown to the host, which finishes its HTTP requests
    /// before it stops the actor system. .NET reads the spin limit of its thread pool too early for this call, so also set
    /// <c>SmrDisableThreadPoolSpinning</c> in the project file.
    /// </remarks>
    /// <param name="builder">The builder.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithSmrProcessDefaults(this AkkaConfigurationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var akka = new HoconSection("akka");
        akka.Add("smr.low-latency-gc", true);
        akka.Add("coordinated-shutdown.run-by-clr-shutdown-hook", false);
        FallbackConfig.AddTo(builder, akka.ToConfig());
        return builder;
    }

    /// <summary>
    /// Starts a proxy for a replicated actor on a node without a replica, and registers it under <typeparamref name="TKey"/> in the
    /// <see cref="ActorRegistry"/>.
    /// </summary>
    /// <typeparam name="TKey">The registry key, usually the state machine's type.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, as on its members.</param>
    /// <param name="configure">
    /// Sets the options, in particular the nodes to contact: <see cref="ReplicatedActorProxyOptions.Members"/>.
    /// </param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActorProxy<TKey>(
        this AkkaConfigurationBuilder builder, string groupName, Action<ReplicatedActorProxyOptions>? configure = null)
    {
        var options = new ReplicatedActorProxyOptions();
        configure?.Invoke(options);
        return builder.WithReplicatedActorProxy<TKey>(groupName, options);
    }

    /// <summary>Starts and registers a proxy for a replicated actor, with an existing options object.</summary>
    /// <typeparam name="TKey">The registry key, usually the state machine's type.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, as on its members.</param>
    /// <param name="options">The options.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActorProxy<TKey>(
        this AkkaConfigurationBuilder builder, string groupName, ReplicatedActorProxyOptions options)
    {
        builder.AddGroup(groupName, options);
        var starter = new GroupStarter(groupName, options);
        return builder.StartActors(async (system, registry) =>
            registry.Register<TKey>(await starter.Start(system, stateMachine: null).ConfigureAwait(false)));
    }
}
