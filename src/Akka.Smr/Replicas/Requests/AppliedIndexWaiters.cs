using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Serves long polls for the applied index. It replies when an entry that the requester has not seen is applied, so that clients need not
/// poll.
/// </summary>
internal sealed class AppliedIndexWaiters(IReplicaIncarnation incarnation, LogIndex reached) : ReplicaComponent
{
    private const int MaxWaiters = 4096;

    // Caps the wait that a requester asks for, because the scheduler does not accept arbitrarily long delays.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<Poll> _waiting = [];

    public override void Register(ComponentRoutes routes) => routes.On<AwaitIndex>(OnRequest);

    /// <summary>Records that entries up to this index were sent to the state machine, so that any later query sees them.</summary>
    public void OnIndexReached(LogIndex index)
    {
        reached = index;
        if (_waiting.Count == 0)
            return;
        foreach (var waiter in _waiting)
        {
            if (waiter.Request.After >= index.Value)
                continue;
            _host.Timers.Cancel(waiter);
            Answer(waiter.ReplyTo, waiter.Request);
        }

        _waiting.RemoveAll(waiter => waiter.Request.After < index.Value);
    }

    /// <summary>Refuses all long polls when the incarnation ends.</summary>
    public void RefuseAll()
    {
        foreach (var waiter in _waiting)
        {
            _host.Timers.Cancel(waiter);
            waiter.ReplyTo.Tell(new IndexKnown(waiter.Request.Id, 0), _host.Me);
        }

        _waiting.Clear();
    }

    /// <summary>Handles a long poll from the current sender.</summary>
    private void OnRequest(AwaitIndex request)
    {
        // A replica without a leader would keep the requester waiting for entries that it will not receive.
        var isFollowing = incarnation.IsCopy || (incarnation.Leader is not null && incarnation.OwnGroup != default);
        if (incarnation.IsWitness || !isFollowing || _waiting.Count >= MaxWaiters)
        {
            _host.Sender.Tell(new IndexKnown(request.Id, 0), _host.Me);
            return;
        }

        if (request.After < reached.Value || request.Wait <= TimeSpan.Zero)
        {
            Answer(_host.Sender, request);
            return;
        }

        var waiter = new Poll(_host.Sender, request);
        _waiting.Add(waiter);
        incarnation.Schedule(waiter, request.Wait < MaxWait ? request.Wait : MaxWait, () => OnWaitExpired(waiter));
    }

    /// <summary>Replies to a long poll that has timed out.</summary>
    private void OnWaitExpired(Poll waiter)
    {
        if (_waiting.Remove(waiter))
            Answer(waiter.ReplyTo, waiter.Request);
    }

    private void Answer(IActorRef requester, AwaitIndex request) => requester.Tell(new IndexKnown(request.Id, reached.Value), _host.Me);

    private sealed record Poll(IActorRef ReplyTo, AwaitIndex Request);
}
