using Akka.Actor;

namespace Akka.Smr.Tests.StateMachines;

/// <summary>Replaces the replica as the state machine's parent, and forwards all messages to a probe.</summary>
internal sealed class MachineParent : UntypedActor
{
    private readonly IActorRef _probe;

    public MachineParent(Props machine, IActorRef probe)
    {
        _probe = probe;
        probe.Tell(new Created(Context.ActorOf(machine, "machine")));
    }

    protected override void OnReceive(object message)
    {
        _probe.Tell(message, Sender);
    }

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(thrown =>
    {
        _probe.Tell(new Crashed(thrown));
        return thrown is ActorKilledException ? Directive.Restart : Directive.Stop;
    });

    internal sealed record Created(IActorRef Machine) : INoSerializationVerificationNeeded;

    internal sealed record Crashed(Exception Cause) : INoSerializationVerificationNeeded;
}
