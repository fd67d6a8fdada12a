using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using Akka.Smr.Hosting.Defaults;
using Akka.Smr.Hosting.Health;
using Akka.Smr.Hosting.Startup;
using Akka.Smr.Model.Settings;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Hosting;

/// <summary>
/// Replicated actors in Akka.Hosting. Besides starting them, each call tells Akka.NET what such nodes need
/// (<see cref="SmrDefaults.Config"/>), as defaults: whatever the application sets itself counts, before or after the call.
/// </summary>
public static class AkkaSmrHostingExtensions
{
    /// <summary>
    /// Runs a replicated actor on this node, and registers its ref under <typeparamref name="TActor"/> in the <see cref="ActorRegistry"/>, for
    /// <see cref="IRequiredActor{TActor}"/>. Make the same call on all nodes: one whose address is not among the members gets the ref alone.
    /// </summary>
    /// <typeparam name="TActor">
    /// The state machine. Its constructor's parameters come from the service provider. What they do must be the same on every replica: rules and
    /// tables are fit, clocks, databases and clients of other services are not.
    /// </typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, the same on all nodes: up to 64 letters, digits, '-', '_' and '.'.</param>
    /// <param name="configure">Sets the options. What stands in HOCON under <c>akka.smr.groups.NAME</c> need not be repeated.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActor<TActor>(
        this AkkaConfigurationBuilder builder, string groupName, Action<ReplicatedActorOptions>? configure = null)
        where TActor : StateMachineBase
    {
        var options = new ReplicatedActorOptions();
        configure?.Invoke(options);
        return builder.WithReplicatedActor<TActor>(groupName, options);
    }

    /// <summary>As the other one, with options made before.</summary>
    /// <typeparam name="TActor">The state machine.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name.</param>
    /// <param name="options">The options.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActor<TActor>(
        this AkkaConfigurationBuilder builder, string groupName, ReplicatedActorOptions options)
        where TActor : StateMachineBase =>
        builder.WithReplicatedActor<TActor>(groupName, static (_, _, resolver) => resolver.Props<TActor>(), options);

    /// <summary>Runs a replicated actor on this node, of Props that are made when the actor system has started.</summary>
    /// <typeparam name="TKey">The key under which the ref is registered in the <see cref="ActorRegistry"/>.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, the same on all nodes.</param>
    /// <param name="propsFactory">Makes the Props of the state machine.</param>
    /// <param name="options">The options; null for what HOCON says.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActor<TKey>(
        this AkkaConfigurationBuilder builder,
        string groupName,
        Func<ActorSystem, IActorRegistry, IDependencyResolver, Props> propsFactory,
        ReplicatedActorOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(propsFactory);
        options ??= new ReplicatedActorOptions();
        Prepare(builder, groupName, options);
        var starter = new GroupStarter(groupName, options);
        return builder.StartActors(async (system, registry, resolver) =>
            registry.Register<TKey>(await starter.Start(system, propsFactory(system, registry, resolver), options.Effects?.Invoke(resolver)).ConfigureAwait(false)));
    }

    /// <summary>Runs a replicated actor on this node, of Props that are known.</summary>
    /// <typeparam name="TKey">The key under which the ref is registered in the <see cref="ActorRegistry"/>.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, the same on all nodes.</param>
    /// <param name="actorProps">The Props of the state machine.</param>
    /// <param name="options">The options; null for what HOCON says.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActor<TKey>(
        this AkkaConfigurationBuilder builder, string groupName, Props actorProps, ReplicatedActorOptions? options = null) =>
        builder.WithReplicatedActor<TKey>(groupName, (_, _, _) => actorProps, options);

    /// <summary>
    /// Gives a node without a replica the ref of a replicated actor, registered under <typeparamref name="TKey"/> in the <see cref="ActorRegistry"/>.
    /// </summary>
    /// <typeparam name="TKey">The key, as a rule the state machine's type.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, as on its members.</param>
    /// <param name="configure">Sets the options, where to ask above all: <see cref="ReplicatedActorProxyOptions.Members"/>.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActorProxy<TKey>(
        this AkkaConfigurationBuilder builder, string groupName, Action<ReplicatedActorProxyOptions>? configure = null)
    {
        var options = new ReplicatedActorProxyOptions();
        configure?.Invoke(options);
        return builder.WithReplicatedActorProxy<TKey>(groupName, options);
    }

    /// <summary>As the other one, with options made before.</summary>
    /// <typeparam name="TKey">The key, as a rule the state machine's type.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="groupName">The actor's name, as on its members.</param>
    /// <param name="options">The options.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedActorProxy<TKey>(
        this AkkaConfigurationBuilder builder, string groupName, ReplicatedActorProxyOptions options)
    {
        Prepare(builder, groupName, options);
        var starter = new GroupStarter(groupName, options);
        return builder.StartActors(async (system, registry) =>
            registry.Register<TKey>(await starter.Start(system, stateMachine: null).ConfigureAwait(false)));
    }

    private static void Prepare(AkkaConfigurationBuilder builder, string groupName, ReplicatedActorProxyOptions options)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(options);
        GroupSettingsValidator.CheckName(groupName);
        PortCheck.Check(builder.Configuration.GetOrElse(Config.Empty));
        builder.AddHocon(options.ToConfig(groupName), HoconAddMode.Prepend);
        FallbackConfig.AddTo(builder);
        if (options.HealthChecks)
            builder.WithHealthCheck(AliveCheck.For(groupName)).WithHealthCheck(ReadyCheck.For(groupName));
    }
}
