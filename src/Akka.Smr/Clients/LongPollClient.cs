using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// Runs the long polls of all callers on this node. A replica answers a long poll as soon as it has something to report. Any replica can
/// serve it: this node's is tried first, or else the one that answered last. A replica is skipped if it times out, is disconnected, runs a
/// version without the request, or cannot serve it. Callers therefore survive the failure of any replica.
/// </summary>
internal sealed class LongPollClient(GroupSettings settings) : UntypedActor
{
    private readonly ActorTimers _timers = new(Context);
    private readonly SortedDictionary<long, Reading> _readings = [];
    private string? _lastServed;
    private long _lastNumber;

    /// <summary>Creates the long-poll client of a group, which runs next to its proxy.</summary>
    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new LongPollClient(settings));

    /// <summary>How long a replica may hold a poll when it has nothing to report.</summary>
    private TimeSpan LongestWait => 2 * settings.RetryInterval;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _timers.CancelAll();
        foreach (var reading in _readings.Values)
            reading.Request.Caller.Answer(Results.Rejected(SmrRejection.NodeLeaving, "The proxy stopped before an answer came."));
    }

    protected override bool AroundReceive(Receive receive, object message) => !_timers.Admit(ref message) || base.AroundReceive(receive, message);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case LongPollRequest request:
                Begin(request);
                break;
            case ILongPollResponse answer when _readings.TryGetValue(answer.Id, out var reading):
                Hear(answer, reading);
                break;
            case ILongPollResponse:
                // A duplicate reply.
                break;
            case Silence silence when _readings.TryGetValue(silence.Number, out var reading):
                AskNext(reading);
                break;
            case DisassociatedEvent lost:
                var address = lost.RemoteAddress.ToString();
                foreach (var reading in _readings.Values.Where(reading => reading.Asked == address).ToArray())
                    AskNext(reading);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Begin(LongPollRequest request)
    {
        // A local replica is first in the list, and is the cheapest to ask.
        var hasOwn = request.Replicas is [{ Replica: IActorRefScope { IsLocal: true } }, ..];
        var first = 0;
        for (var i = 0; i < request.Replicas.Count && !hasOwn; i++)
        {
            if (request.Replicas[i].Address == _lastServed)
                first = i;
        }

        var reading = new Reading(++_lastNumber, request, first, Now + settings.RequestTimeout);
        _readings.Add(reading.Number, reading);
        AskNext(reading);
    }

    private void AskNext(Reading reading)
    {
        var replicas = reading.Replicas;
        if (replicas.Count == 0 || Now >= reading.GiveUpAt)
        {
            End(reading, Results.Rejected(SmrRejection.Unavailable, $"No replica of the group \"{settings.Name}\" can {reading.Request.Purpose} at the moment."));
            return;
        }

        // Back off after all replicas have been tried.
        if (!replicas.MoveNext())
        {
            _timers.StartSingleTimer(reading.Number, new Silence(reading.Number), settings.RetryInterval);
            return;
        }

        replicas.Current.Replica?.Tell(reading.Request.Ask(reading.Number, LongestWait), Self);
        _timers.StartSingleTimer(reading.Number, new Silence(reading.Number), LongestWait + settings.RetryInterval);
    }

    private void Hear(ILongPollResponse answer, Reading reading)
    {
        if (answer.IsNotHere)
        {
            AskNext(reading);
            return;
        }

        _lastServed = reading.Asked;
        End(reading, Results.Done(answer, default));
    }

    private void End(Reading reading, in SmrResult<object?> result)
    {
        _timers.Cancel(reading.Number);
        _readings.Remove(reading.Number);
        reading.Request.Caller.Answer(result);
    }

    private sealed class Reading(long number, LongPollRequest request, int first, TimeSpan giveUpAt)
    {
        public long Number => number;

        public LongPollRequest Request => request;

        public TimeSpan GiveUpAt => giveUpAt;

        public ReplicaCursor<(string Address, IActorRef? Replica)> Replicas { get; } = new(request.Replicas, first);

        /// <summary>The address of the replica whose reply is awaited.</summary>
        public string? Asked => Replicas.HasCurrent ? Replicas.Current.Address : null;
    }

    private sealed record Silence(long Number) : ILocalMessage;
}
