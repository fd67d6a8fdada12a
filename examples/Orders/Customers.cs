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
    private const int AtOnce = 64;

    private readonly Lock _counting = new();
    private long _lastAnswer = Stopwatch.GetTimestamp();
    private int _ordered;

    /// <summary>The number of orders that are not cancelled, according to the replies.</summary>
    public long Count { get; private set; }

    /// <summary>The total amount of those orders.</summary>
    public long Cents { get; private set; }

    /// <summary>The longest interval in which no customer received a reply.</summary>
    public TimeSpan LongestSilence { get; private set; }

    /// <summary>Places orders until the given number is reached, including cancelled orders.</summary>
    public async Task OrderUntil(int number)
    {
        (_lastAnswer, LongestSilence) = (Stopwatch.GetTimestamp(), TimeSpan.Zero);
        await Task.WhenAll(Enumerable.Range(0, AtOnce).Select(async _ =>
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
        Note(1, cents);
        if (number % 10 == 0)
            Note(-1, -await Ask(id, new Cancel()));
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
            catch (Exception unanswered) when (unanswered is SmrUnknownOutcomeException or SmrRejectedException { Reason: not SmrRejection.NotHandled })
            {
                await Task.Delay(100);
            }
        }
    }

    private void Note(int orders, long cents)
    {
        lock (_counting)
        {
            var silence = Stopwatch.GetElapsedTime(_lastAnswer);
            _lastAnswer = Stopwatch.GetTimestamp();
            (Count, Cents) = (Count + orders, Cents + cents);
            if (silence > LongestSilence)
                LongestSilence = silence;
        }
    }
}
