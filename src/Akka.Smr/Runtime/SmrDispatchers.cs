using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>
/// On whose threads the plugin's actors run: on some of their own, so that elections and heartbeats keep their time when the
/// application blocks .NET's thread pool. Akka.NET gives an actor the default dispatcher, which is that pool, whatever its parent runs
/// on: so whoever makes an actor here names the dispatcher.
/// </summary>
internal static class SmrDispatchers
{
    /// <summary>The dispatcher of all that must keep time.</summary>
    public const string Replicas = "akka.smr.dispatchers.replicas";

    /// <summary>The dispatcher of the users' code: whatever it does, replicas go on.</summary>
    public const string StateMachines = "akka.smr.dispatchers.state-machines";

    /// <summary>The state machine runs where its Props say, or else apart from replicas.</summary>
    public static Props OnThreadsOfItsOwn(this Props stateMachine) =>
        stateMachine.OnThreads(stateMachine.Deploy.Dispatcher.Length > 0 ? stateMachine.Deploy.Dispatcher : StateMachines);

    /// <summary>Makes a child that runs where its parent does.</summary>
    public static IActorRef ActorBeside(this IActorContext context, Props props, string? name = null) =>
        context.ActorOf(props.OnThreads(context.Dispatcher.Id), name);

    /// <summary>
    /// The actor runs on the threads of a dispatcher, and on this node: what it is made of need not be fit for sending, which
    /// <c>akka.actor.serialize-creators</c> would ask of it otherwise.
    /// </summary>
    public static Props OnThreads(this Props props, string dispatcher) =>
        props.WithDeploy(props.Deploy.WithScope(LocalScope.Instance).WithDispatcher(dispatcher));
}
