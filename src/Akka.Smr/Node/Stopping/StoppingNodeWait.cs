using Akka.Actor;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node.Stopping;

/// <summary>
/// Keeps the replicas of a stopping node running while other nodes are stopping too. If a whole cluster stops, the nodes without shards or
/// singletons would otherwise take the majority away from those that still call a group.
/// </summary>
internal sealed class StoppingNodeWait(IReadOnlyList<Address> nodes, TimeSpan limit, IActorRef requester) : TimerActor
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private IReadOnlyList<Address> _awaited = nodes;

    public static Props Props(IReadOnlyList<Address> nodes, TimeSpan limit, IActorRef requester) =>
        Actor.Props.Create(() => new StoppingNodeWait(nodes, limit, requester));

    protected override void PreStart()
    {
        Timers.StartSingleTimer(Signal.TimedOut, limit);
        InventorySurvey.Start(Context, _awaited, SurveyTimeout);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case InventoriesKnown known:
                _awaited = [.. _awaited.Where(node => known.Replies.GetValueOrDefault(node) is { IsStopping: true })];
                if (_awaited.Count > 0)
                    Timers.StartSingleTimer(Signal.SurveyDue, Interval);
                else
                    Finish();
                break;
            case Signal.SurveyDue:
                InventorySurvey.Start(Context, _awaited, SurveyTimeout);
                break;
            case Signal.TimedOut:
                Finish();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Finish()
    {
        requester.Tell(Done.Instance);
        Context.Stop(Self);
    }

    private enum Signal
    {
        SurveyDue,
        TimedOut,
    }
}
