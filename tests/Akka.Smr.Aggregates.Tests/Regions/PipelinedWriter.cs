using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>
/// Sends 1, 2, 3 and so on to one aggregate through one node: each number once, without a session and without waiting for replies. Also
/// reads the aggregate through random nodes.
/// </summary>
internal sealed class PipelinedWriter(SimulatedWorld world, SimulatedRegion region, string node, string id, TimeSpan pace)
{
    private readonly SeededRandom _random = world.RandomOf(id);
    private readonly Dictionary<int, object> _answers = [];
    private readonly List<(int Known, History Seen)> _reads = [];
    private int _known;
    private bool _isStopped;

    public int Sent { get; private set; }

    /// <summary>The aggregate's count of numbers in the latest reply.</summary>
    public int Acknowledged => _known;

    public void Send()
    {
        if (_isStopped)
            return;
        world.After(pace, $"{id} goes on", Send);
        if (world[node].State != NodeState.Running)
            return;
        var (number, known) = (++Sent, _known);
        region.Tell(node, new ShardingEnvelope(id, new Add(number)), answer =>
            (_answers[number], _known) = (answer, Math.Max(_known, answer as int? ?? 0)));
        if (number % 4 > 0)
            return;
        region.Tell(_random.Pick(region.Refs).Node, new ShardingEnvelope(id, new GetHistory()), answer =>
        {
            if (answer is History seen)
                _reads.Add((known, seen));
        });
    }

    public void Stop() => _isStopped = true;

    /// <summary>
    /// Returns the aggregate's numbers after checking them: no duplicates, every acknowledged number at its position, and no rejected
    /// number. Each read must have seen a prefix that includes everything acknowledged before the read.
    /// </summary>
    public IReadOnlyList<int> Verify()
    {
        var numbers = region.Ask<History>(id, new GetHistory()).Numbers;
        Assert.Distinct(numbers);
        foreach (var (number, answer) in _answers)
        {
            if (answer is int count)
                Assert.Equal(number, numbers[count - 1]);
            else if (answer is Status.Failure { Cause: SmrRejectedException })
                Assert.DoesNotContain(number, numbers);
            else
                Assert.IsType<SmrUnknownOutcomeException>(Assert.IsType<Status.Failure>(answer).Cause);
        }

        Assert.NotEmpty(_reads);
        Assert.All(_reads, read => Assert.Equal(numbers.Take(Math.Max(read.Known, read.Seen.Numbers.Count)), read.Seen.Numbers));
        return numbers;
    }
}
