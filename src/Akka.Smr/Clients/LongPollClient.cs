using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>
/// Runs the long polls of all callers on this node. A replica answers a long poll as soon as it has something to report. Any replica can
/// serve it: the local replica is tried first, or else a replica in this zone, or else the last to answer. A replica is skipped if it times
/// out, is disconnected, runs a version without the request, or cannot serve it. Callers therefore survive the failure of any replica.
/// </summary>
internal sealed class LongPollClient(GroupSettings settings) : TimerActor
{
    private readonly SortedDictionary<long, PendingPoll> _polls = [];
    private long _lastNumber;

    // The replica that answered last, or the one after a silent replica. A poll may end before it gets past that replica.
    private string? _preferred;

    /// <summary>Creates the long-poll client of a group, which runs next to its proxy.</summary>
    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new LongPollClient(settings));

    /// <summary>How long a replica may hold a poll when it has nothing to report.</summary>
    private TimeSpan MaxWait => 2 * settings.RetryInterval;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        foreach (var poll in _polls.Values)
            poll.Request.Caller.Answer(Results.Rejected(SmrRejection.NodeLeaving, "The proxy stopped before an answer came."));
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case LongPollRequest request:
                StartPoll(request);
                break;
            case ILongPollResponse answer when _polls.TryGetValue(answer.Id, out var poll):
                OnResponse(answer, poll);
                break;
            case ILongPollResponse:
                // A duplicate reply.
                break;
            case PollTimeout timeout when _polls.TryGetValue(timeout.Number, out var poll):
                if (poll.Target is { } silent)
                    OnSilent(silent, poll.Request);
                AskNext(poll);
                break;
            case DisassociatedEvent lost:
                var address = lost.RemoteAddress.ToString();
                foreach (var poll in _polls.Values.Where(poll => poll.Target == address).ToArray())
                    AskNext(poll);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>A shard's proxy starts before this node's replica, so a poll may have been routed before that actor existed.</summary>
    private static IActorRef? Resolve(IActorRef? replica) =>
        replica is EmptyLocalActorRef missing ? missing.Provider.ResolveActorRef(missing.Path) : replica;

    private void StartPoll(LongPollRequest request)
    {
        // A local or nearby replica is first in the list, and is the cheapest to ask.
        var isFirstNear = request.Nearby.Count > 0 || request.Replicas is [{ Replica: IActorRefScope { IsLocal: true } }, ..];
        var first = 0;
        for (var i = 0; i < request.Replicas.Count && !isFirstNear; i++)
        {
            if (request.Replicas[i].Address == _preferred)
                first = i;
        }

        var poll = new PendingPoll(++_lastNumber, request, first, Now + settings.RequestTimeout);
        _polls.Add(poll.Number, poll);
        AskNext(poll);
    }

    private void AskNext(PendingPoll poll)
    {
        var replicas = poll.Replicas;
        if (replicas.Count == 0 || Now >= poll.Deadline)
        {
            Complete(
                poll, Results.Rejected(
                    SmrRejection.Unavailable, $"No replica of the group \"{settings.Name}\" can {poll.Request.Purpose} at the moment."));
            return;
        }

        // Back off after all replicas have been tried.
        if (!replicas.MoveNext())
        {
            Timers.StartSingleTimer(poll.Number, new PollTimeout(poll.Number), settings.RetryInterval);
            return;
        }

        Resolve(replicas.Current.Replica)?.Tell(poll.Request.CreateMessage(poll.Number, MaxWait), Self);
        Timers.StartSingleTimer(poll.Number, new PollTimeout(poll.Number), MaxWait + settings.RetryInterval);
    }

    private void OnSilent(string address, LongPollRequest request)
    {
        if (request.Nearby.Contains(address))
            Context.Parent.Tell(new NearbyReplicaSilent(address));
        _preferred = request.Replicas.Select(static replica => replica.Address).SkipWhile(other => other != address).ElementAtOrDefault(1);
    }

    private void OnResponse(ILongPollResponse answer, PendingPoll poll)
    {
        if (answer.IsUnavailable)
        {
            AskNext(poll);
            return;
        }

        _preferred = poll.Target;
        Complete(poll, Results.Done(answer, default));
    }

    private void Complete(PendingPoll poll, in SmrResult<object?> result)
    {
        Timers.Cancel(poll.Number);
        _polls.Remove(poll.Number);
        poll.Request.Caller.Answer(result);
    }

    private sealed class PendingPoll(long number, LongPollRequest request, int first, TimeSpan deadline)
    {
        public long Number => number;

        public LongPollRequest Request => request;

        public TimeSpan Deadline => deadline;

        public ReplicaCursor<(string Address, IActorRef? Replica)> Replicas { get; } = new(request.Replicas, first);

        /// <summary>The address of the replica whose reply is awaited.</summary>
        public string? Target => Replicas.HasCurrent ? Replicas.Current.Address : null;
    }

    private sealed record PollTimeout(long Number) : ILocalMessage;
}
