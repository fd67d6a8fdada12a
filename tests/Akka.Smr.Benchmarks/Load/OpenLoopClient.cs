using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Sharding;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>
/// A client that sends requests at a fixed rate, whether or not earlier ones are answered. A latency counts from the time at which the
/// request was due, so a pause of the system or of this process shows in every request that it delays.
/// </summary>
/// <remarks>
/// A group answers the commands of one sender in order, so each reply belongs to the oldest open request. A region's shards answer
/// independently, so its requests and replies must be <see cref="INumbered"/>. The sending thread wakes about once per millisecond, which
/// adds up to that much to a latency.
/// </remarks>
internal sealed class OpenLoopClient(IActorRef target, IEnumerator<object> requests, double perSecond, Sampler sampler) : UntypedActor
{
    private readonly ConcurrentQueue<long> _dueTimes = new();
    private readonly ConcurrentDictionary<long, long> _dueTimesByNumber = new();
    private volatile bool _isStopped;

    protected override void PreStart()
    {
        var self = Self;
        new Thread(() => SendAll(self)) { IsBackground = true, Name = "open-loop-client" }.Start();
    }

    protected override void PostStop() => _isStopped = true;

    protected override void OnReceive(object message)
    {
        var isOpen = message is INumbered reply ? _dueTimesByNumber.TryRemove(reply.Number, out var due) : _dueTimes.TryDequeue(out due);
        if (isOpen && message is not Status.Failure)
            sampler.Answered(due, Stopwatch.GetTimestamp());
        else
            sampler.Failed();
    }

    private void SendAll(IActorRef self)
    {
        var (start, ticksApart) = (Stopwatch.GetTimestamp(), Stopwatch.Frequency / perSecond);
        for (var sent = 0L; !_isStopped; sent++)
        {
            var due = start + (long)(sent * ticksApart);
            while (Stopwatch.GetTimestamp() < due)
                Thread.Sleep(1);
            requests.MoveNext();
            if (requests.Current is ShardingEnvelope { Message: INumbered numbered })
                _dueTimesByNumber[numbered.Number] = due;
            else
                _dueTimes.Enqueue(due);
            target.Tell(requests.Current, self);
        }
    }
}
