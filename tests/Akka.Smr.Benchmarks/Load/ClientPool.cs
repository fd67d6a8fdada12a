using Akka.Actor;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>The parent of one workload's clients on one node. Stopping it stops them.</summary>
internal sealed class ClientPool(IReadOnlyList<IActorRef> targets, Workload workload, Sampler sampler) : UntypedActor
{
    protected override void PreStart()
    {
        for (var i = 0; i < workload.Clients; i++)
        {
            var (target, requests) = (targets[(workload.FirstSlot + i) % targets.Count], workload.RequestsOf(i));
            Context.ActorOf(workload.PerSecond > 0
                ? Props.Create(() => new OpenLoopClient(target, requests, workload.PerSecond, sampler))
                : Props.Create(() => new ClosedLoopClient(target, requests, sampler)));
        }
    }

    protected override void OnReceive(object message) => Unhandled(message);
}
