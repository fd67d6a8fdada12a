using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// Asks for news on behalf of everybody on this node: questions that a replica answers as soon as there is something to tell. Any replica will do:
/// this node's own, or else the one that has answered last. Who is silent, gone, of a version that does not know the question, or can't say, is
/// passed over; so whoever asks goes on by itself whatever happens to one of them.
/// </summary>
internal sealed class LongPollClient(GroupSettings settings) : UntypedActor
{
    private readonly ActorTimers _timers = new(Context);
    private readonly SortedDictionary<long, Reading> _readings = [];
    private string? _lastServed;
    private long _lastNumber;

    /// <summary>The reader of a group, beside its proxy.</summary>
    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new LongPollClient(settings));

    /// <summary>An answer may take so long if there is nothing to tell.</summary>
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
                // The second answer to one question.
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
        // A replica on this node stands first, and costs nothing to ask.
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

        // When all have been asked there is a rest.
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

        /// <summary>The address of the one whose answer is awaited.</summary>
        public string? Asked => Replicas.HasCurrent ? Replicas.Current.Address : null;
    }

    private sealed record Silence(long Number) : ILocalMessage;
}
