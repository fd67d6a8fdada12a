using Akka.Actor;

namespace Akka.Smr.Runtime.Dispatchers;

/// <summary>
/// The dispatchers of the plugin's actors. They have dedicated threads, so that elections and heartbeats stay on time when the application
/// blocks the .NET thread pool. Akka.NET puts an actor on the default dispatcher, which uses that pool, regardless of its parent's
/// dispatcher. So every actor of the plugin must be created with an explicit dispatcher.
/// </summary>
internal static class SmrDispatchers
{
    /// <summary>The dispatcher of all time-critical actors.</summary>
    public const string Replicas = "akka.smr.dispatchers.replicas";

    /// <summary>The dispatcher of user code, which is separate so that it cannot delay replicas.</summary>
    public const string StateMachines = "akka.smr.dispatchers.state-machines";

    /// <summary>The dispatcher of the compute steps that run ahead of their state machines.</summary>
    public const string Compute = "akka.smr.dispatchers.compute";

    /// <summary>Runs the state machine on the dispatcher named in its Props, or else on <see cref="StateMachines"/>.</summary>
    public static Props OnStateMachineDispatcher(this Props stateMachine) =>
        stateMachine.OnDispatcher(stateMachine.Deploy.Dispatcher.Length > 0 ? stateMachine.Deploy.Dispatcher : StateMachines);

    /// <summary>Creates a child actor on its parent's dispatcher.</summary>
    public static IActorRef ActorOnSameDispatcher(this IActorContext context, Props props, string? name = null) =>
        context.ActorOf(props.OnDispatcher(context.Dispatcher.Id), name);

    /// <summary>
    /// Runs the actor on the given dispatcher, with local scope. The scope exempts its constructor arguments from the check of
    /// <c>akka.actor.serialize-creators</c>.
    /// </summary>
    public static Props OnDispatcher(this Props props, string dispatcher) =>
        props.WithDeploy(props.Deploy.WithScope(LocalScope.Instance).WithDispatcher(dispatcher));
}
