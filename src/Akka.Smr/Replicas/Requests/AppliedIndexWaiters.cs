using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Serves long polls for the applied index. It replies when an entry that the requester has not seen is applied, so that clients need not
/// poll.
/// </summary>
internal sealed class AppliedIndexWaiters(IReplicaIncarnation life, LogIndex reached)
{
    private const int MostWaiting = 4096;

    // Caps the wait that a requester asks for, because the scheduler does not accept arbitrarily long delays.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    private readonly ReplicaContext _host = life.Host;
    private readonly List<ReplicaSignals.WaitedEnough> _waiting = [];

    /// <summary>Handles a long poll from the current sender.</summary>
    public void Take(AwaitIndex question)
    {
        // A replica without a leader would keep the requester waiting for entries that it will not receive.
        if (life.IsWitness || life.Leader is null || life.OwnGroup == default || _waiting.Count >= MostWaiting)
        {
            _host.Sender.Tell(new IndexKnown(question.Id, 0), _host.Me);
            return;
        }

        if (question.After < reached.Value || question.Wait <= TimeSpan.Zero)
        {
            Answer(_host.Sender, question);
            return;
        }

        var waiter = new ReplicaSignals.WaitedEnough(_host.Sender, question);
        _waiting.Add(waiter);
        _host.Timers.StartSingleTimer(waiter, waiter, question.Wait < LongestWait ? question.Wait : LongestWait);
    }

    /// <summary>Records that entries up to this index were sent to the state machine, so that any later query sees them.</summary>
    public void Reached(LogIndex index)
    {
        reached = index;
        if (_waiting.Count == 0)
            return;
        foreach (var waiter in _waiting)
        {
            if (waiter.Question.After >= index.Value)
                continue;
            _host.Timers.Cancel(waiter);
            Answer(waiter.Asker, waiter.Question);
        }

        _waiting.RemoveAll(waiter => waiter.Question.After < index.Value);
    }

    /// <summary>Replies to a long poll that has timed out.</summary>
    public void TimeIsUp(IActorRef asker, AwaitIndex question)
    {
        if (_waiting.Remove(new ReplicaSignals.WaitedEnough(asker, question)))
            Answer(asker, question);
    }

    /// <summary>Refuses all long polls when the incarnation ends.</summary>
    public void RefuseAll()
    {
        foreach (var waiter in _waiting)
        {
            _host.Timers.Cancel(waiter);
            waiter.Asker.Tell(new IndexKnown(waiter.Question.Id, 0), _host.Me);
        }

        _waiting.Clear();
    }

    private void Answer(IActorRef asker, AwaitIndex question) => asker.Tell(new IndexKnown(question.Id, reached.Value), _host.Me);
}
