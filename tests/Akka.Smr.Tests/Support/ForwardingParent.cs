using Akka.Actor;

namespace Akka.Smr.Tests.Support;

/// <summary>A stand-in parent that forwards its child's messages to a probe, and all other messages to the child.</summary>
internal sealed class ForwardingParent(Props child, IActorRef probe) : UntypedActor
{
    private readonly IActorRef _child = Context.ActorOf(child, "child");

    public static Props Props(Props child, IActorRef probe) => Actor.Props.Create(() => new ForwardingParent(child, probe));

    protected override void OnReceive(object message)
    {
        if (Sender.Equals(_child))
            probe.Tell(message, _child);
        else
            _child.Forward(message);
    }
}
