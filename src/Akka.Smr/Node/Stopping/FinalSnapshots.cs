using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node.Stopping;

/// <summary>To the guardian: let the replicas save their states. The reply is <see cref="Done"/>, within the configured timeout.</summary>
internal sealed record TakeFinalSnapshots : ILocalMessage
{
    public static TakeFinalSnapshots Instance { get; } = new();
}

/// <summary>
/// Lets the replicas of a stopping node take snapshots, a few at a time. If a thousand started at once, all of them might miss the
/// deadline, and their writes would delay the rest of the shutdown.
/// </summary>
internal sealed class FinalSnapshots(IReadOnlyList<IActorRef> replicas, TimeSpan timeout, IActorRef requester) : TimerActor
{
    /// <summary>The number of snapshots that are in progress at the same time.</summary>
    public const int Concurrency = 32;

    private int _asked;
    private int _answered;
    private int _saved;

    public static Props Props(IReadOnlyList<IActorRef> replicas, TimeSpan timeout, IActorRef requester) =>
        Actor.Props.Create(() => new FinalSnapshots(replicas, timeout, requester));

    protected override void PreStart()
    {
        Timers.StartSingleTimer(Signal.TimedOut, timeout);
        Continue();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AdministrationDone done:
                _answered++;
                _saved += done.Succeeded ? 1 : 0;
                Continue();
                break;
            case Signal.TimedOut:
                Context.GetLogger().Warning(
                    "{0} of {1} replicas have not taken a snapshot within {2} ms, and replay their logs at the next start. "
                    + "Raise akka.smr.stop-snapshot-timeout to give them more time.",
                    replicas.Count - _saved, replicas.Count, timeout.TotalMilliseconds);
                Finish();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Continue()
    {
        while (_asked < replicas.Count && _asked - _answered < Concurrency)
            replicas[_asked++].Tell(TakeFinalSnapshot.Instance, Self);
        if (_answered == replicas.Count)
            Finish();
    }

    private void Finish()
    {
        requester.Tell(Done.Instance);
        Context.Stop(Self);
    }

    private enum Signal
    {
        TimedOut,
    }
}
