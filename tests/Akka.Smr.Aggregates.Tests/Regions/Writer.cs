using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>
/// Sends 1, 2, 3 and so on to one aggregate in a session, and retries each number through a random node until it is acknowledged. The
/// aggregate must end up with each number exactly once and in order.
/// </summary>
internal sealed class Writer(SimulatedWorld world, SimulatedRegion region, string id)
{
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(6);

    private readonly SeededRandom _random = world.RandomOf(id);
    private long _attempt;
    private bool _isUnanswered;

    /// <summary>The count of acknowledged numbers.</summary>
    public int Written { get; private set; }

    public bool IsStopping { get; set; }

    public bool HasStopped { get; private set; }

    /// <summary>The first violation observed, or null if there was none.</summary>
    public string? Fault { get; private set; }

    public void Send()
    {
        var attempt = ++_attempt;
        if (IsStopping && !_isUnanswered)
        {
            HasStopped = true;
            return;
        }

        _isUnanswered = true;
        var number = Written + 1;
        if (region.Refs.Count > 0)
            region.Tell(
                _random.Pick(region.Refs).Node,
                new ShardingEnvelope(id, new SmrCommand(new Add(number), "writer", number)),
                answer => OnAnswer(attempt, number, answer));
        world.After(RetryTimeout, $"{id} waits", () =>
        {
            if (attempt == _attempt)
                Send();
        });
    }

    /// <summary>Stops writing, and checks that every number was acknowledged and is stored exactly once and in order.</summary>
    public void Verify()
    {
        IsStopping = true;
        world.RunUntil(() => HasStopped || Fault is not null, TimeSpan.FromMinutes(5));
        Assert.Null(Fault);
        Assert.InRange(Written, 20, int.MaxValue);
        Assert.Equal(Enumerable.Range(1, Written), region.Ask<History>(id, new GetHistory()).Numbers);
    }

    private void OnAnswer(long attempt, int number, object answer)
    {
        if (attempt != _attempt)
            return;
        if (answer is int count)
        {
            if (count != number)
                Fault ??= $"{id} has {count} numbers after {number}.";
            (Written, _isUnanswered) = (number, false);
        }
        else if (answer is not Status.Failure { Cause: SmrRejectedException or SmrUnknownOutcomeException { Reason: UnknownReason.TimedOut } })
        {
            Fault ??= $"{id} has answered {number} with {answer}.";
        }

        _attempt++;
        world.After(_random.Next(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(400)), $"{id} goes on", Send);
    }
}
