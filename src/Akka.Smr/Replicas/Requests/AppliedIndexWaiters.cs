using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas.Requests;

/// <summary>Tells those who ask when something was applied that they have not seen, so that nobody needs to ask again and again.</summary>
internal sealed class AppliedIndexWaiters(IReplicaIncarnation life, LogIndex reached)
{
    private const int MostWaiting = 4096;

    // Whoever asks says how long; no scheduler takes any time.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    private readonly ReplicaContext _host = life.Host;
    private readonly List<ReplicaSignals.WaitedEnough> _waiting = [];

    /// <summary>A question, from the sender.</summary>
    public void Take(AwaitIndex question)
    {
        // Who does not hear a leader would keep others waiting for what it will not have.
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

    /// <summary>The state machine was told to go up to here: a query that comes now sees it.</summary>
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

    /// <summary>Somebody has waited as long as it wanted.</summary>
    public void TimeIsUp(IActorRef asker, AwaitIndex question)
    {
        if (_waiting.Remove(new ReplicaSignals.WaitedEnough(asker, question)))
            Answer(asker, question);
    }

    /// <summary>The life ends.</summary>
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
