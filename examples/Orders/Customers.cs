using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr;

namespace Orders;

/// <summary>
/// Simulates many concurrent customers that place orders continuously and cancel every tenth order. The books must match the replies that
/// the customers received.
/// </summary>
internal sealed class Customers(IActorRef orders)
{
    private const int Concurrency = 64;

    private readonly Lock _lock = new();
    private long _lastReply = Stopwatch.GetTimestamp();
    private int _ordered;

    /// <summary>The number of orders that are not cancelled, according to the replies.</summary>
    public long Count { get; private set; }

    /// <summary>The total amount of those orders.</summary>
    public long Cents { get; private set; }

    /// <summary>The longest interval in which no customer received a reply.</summary>
    public TimeSpan MaxReplyGap { get; private set; }

    /// <summary>Places orders until the given number is reached, including cancelled orders.</summary>
    public async Task OrderUntil(int number)
    {
        (_lastReply, MaxReplyGap) = (Stopwatch.GetTimestamp(), TimeSpan.Zero);
        await Task.WhenAll(Enumerable.Range(0, Concurrency).Select(async _ =>
        {
            for (int next; (next = Interlocked.Increment(ref _ordered)) <= number;)
                await Order(next);
        }));
        _ordered = number;
    }

    private async Task Order(int number)
    {
        var id = $"order-{number}";
        var cents = await Ask(id, new Place(100 + (number * 7919L % 100_000)));
        Record(1, cents);
        if (number % 10 == 0)
            Record(-1, -await Ask(id, new Cancel()));
    }

    /// <summary>
    /// Retries until a reply arrives. A request without a reply may have been applied, but the order's commands are idempotent.
    /// </summary>
    private async Task<long> Ask(string id, object message)
    {
        while (true)
        {
            try
            {
                return await orders.Ask<long>(new ShardingEnvelope(id, message), Timeout.InfiniteTimeSpan);
            }
            catch (Exception failure)
                when (failure is SmrUnknownOutcomeException or SmrRejectedException { Reason: not SmrRejection.NotHandled })
            {
                await Task.Delay(100);
            }
        }
    }

    private void Record(int orders, long cents)
    {
        lock (_lock)
        {
            var gap = Stopwatch.GetElapsedTime(_lastReply);
            _lastReply = Stopwatch.GetTimestamp();
            (Count, Cents) = (Count + orders, Cents + cents);
            if (gap > MaxReplyGap)
                MaxReplyGap = gap;
        }
    }
}
