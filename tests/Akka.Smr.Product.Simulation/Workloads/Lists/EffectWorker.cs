using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Product.Simulation.Workloads.Lists;

/// <summary>Calls the external system, and replies after a delay. Some calls fail although they were executed.</summary>
internal sealed class EffectWorker(ClientPool clients, Host host) : UntypedActor
{
    /// <summary>The settings for a group's section.</summary>
    public const string Settings = "timer-checkpoint-interval = 5 s, effects { max-attempts = 2, retry-interval = 100 ms }";

    public static Props PropsOn(Host host, ClientPool clients) => new EffectHandlers()
        .Add(new NoticeHandler(clients, host), NoticeHandler.SetLimits)
        .WithActor(Props.Create<EffectWorker>(clients, host))
        .ToProps();

    protected override void OnReceive(object message)
    {
        if (host.IsClone || message is not EffectCall { Message: Charge charge } call)
            return;
        clients.External.Call(call.Key, charge.Id, charge.Cause.Values[0]);
        object reply = clients.Random.Chance(0.2) ? new Status.Failure(new IOException("The reply was lost.")) : charge.Cause.FollowUp();
        Context.System.Scheduler.ScheduleTellOnce(clients.IsStopped ? TimeSpan.Zero : charge.Cause.Delay(), Sender, reply, Self);
    }
}
