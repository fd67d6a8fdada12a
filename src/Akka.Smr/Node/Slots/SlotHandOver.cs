using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node.Slots;

/// <summary>
/// Prepares the release of a slot by a node that keeps running. It checks that every group can spare a voter, and lets the node's replicas
/// transfer leadership, as before a shutdown. It stops without a result if the check fails, or if the holder stops.
/// </summary>
/// <param name="settings">The group, or the region's coordinator group.</param>
/// <param name="holder">See <see cref="SlotTenure.Holder"/>.</param>
/// <param name="spare">The address of the successor.</param>
internal sealed class SlotHandOver(GroupSettings settings, IActorRef holder, string spare) : TimerActor
{
    private readonly Smr _smr = Smr.Get(Context.System);
    private readonly RestoreTarget _part = RestoreTarget.Of(settings);
    private int _awaited;

    public static Props Props(GroupSettings settings, IActorRef holder, string spare) =>
        Actor.Props.Create(() => new SlotHandOver(settings, holder, spare));

    protected override void PreStart()
    {
        Context.Watch(holder);
        _smr.Rollout.MayLoseVoter(_part)
            .PipeTo(Self, success: static isSafe => isSafe ? Signal.Safe : Signal.Unsafe, failure: static _ => Signal.Unsafe);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Signal.Safe:
                TransferLeaderships();
                break;
            case ReadyToLeave when _awaited > 1:
                _awaited--;
                break;
            case ReadyToLeave or Signal.TimedOut:
                Context.Parent.Tell(new Prepared(holder, spare));
                Context.Stop(Self);
                break;
            case Signal.Unsafe or Terminated:
                Context.Stop(Self);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void TransferLeaderships()
    {
        var groups = LocalReplicas.Of(Context.System).GroupsOf(_part);
        _awaited = groups.Count;
        foreach (var group in groups)
            Context.ActorSelection(GroupPaths.ReplicaAt(Self.Path.Address, group)).Tell(PrepareToLeave.Instance, Self);
        Timers.StartSingleTimer(Signal.TimedOut, _smr.Settings.HandOverTimeout);
    }

    /// <summary>To the keeper: release the slot now, if this is still its holder.</summary>
    internal sealed record Prepared(IActorRef Holder, string Spare) : ILocalMessage, IDeadLetterSuppression;

    private enum Signal
    {
        Safe,
        Unsafe,
        TimedOut,
    }
}
