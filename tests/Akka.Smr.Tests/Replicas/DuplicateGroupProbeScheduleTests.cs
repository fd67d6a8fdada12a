using Akka.Actor;
using Akka.Smr.Replicas.Membership;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>
/// Tests the schedule for probing non-members for a duplicate group: immediately at first, then with backoff, and for a bounded number of
/// nodes.
/// </summary>
public class DuplicateGroupProbeScheduleTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly Address Here = new("akka.tcp", "s", "here", 1);
    private static readonly Address There = new("akka.tcp", "s", "there", 1);

    private readonly DuplicateGroupProbeSchedule _schedule = new(TimeSpan.FromSeconds(1), Minute);

    [Fact]
    public void New_node_is_probed_immediately_and_then_with_exponential_backoff()
    {
        var now = 7 * Minute;
        _schedule.SetNodes([Here], now);
        var delays = new List<double>();
        for (var i = 0; i < 9; i++)
        {
            Assert.Equal(now, _schedule.NextDue);
            Assert.Equal([Here], _schedule.TakeDue(now));
            Assert.Empty(_schedule.TakeDue(now));
            delays.Add((_schedule.NextDue!.Value - now).TotalSeconds);
            now = _schedule.NextDue.Value;
        }

        Assert.Equal([1, 2, 4, 8, 16, 32, 60, 60, 60], delays);
    }

    [Fact]
    public void Node_that_agreed_is_probed_at_the_maximum_interval_regardless_of_new_nodes()
    {
        _schedule.SetNodes([Here], TimeSpan.Zero);
        _schedule.TakeDue(TimeSpan.Zero);
        _schedule.OnSameGroup(Here, TimeSpan.Zero);
        _schedule.OnSameGroup(There, TimeSpan.Zero);
        Assert.Equal(Minute, _schedule.NextDue);

        _schedule.SetNodes([Here, There], Minute / 2);

        Assert.Equal([There], _schedule.TakeDue(Minute / 2));
        _schedule.SetNodes([Here], Minute / 2);
        Assert.Equal([Here], _schedule.TakeDue(Minute));
        Assert.Equal(2 * Minute, _schedule.NextDue);
    }

    [Fact]
    public void Node_that_leaves_and_returns_is_treated_as_new()
    {
        _schedule.SetNodes([Here], TimeSpan.Zero);
        _schedule.TakeDue(TimeSpan.Zero);
        _schedule.OnSameGroup(Here, TimeSpan.Zero);

        _schedule.SetNodes([], TimeSpan.Zero);
        Assert.Null(_schedule.NextDue);
        Assert.Empty(_schedule.TakeDue(2 * Minute));
        _schedule.SetNodes([Here], TimeSpan.Zero);

        Assert.Equal([Here], _schedule.TakeDue(TimeSpan.Zero));
    }

    [Fact]
    public void Number_of_probed_nodes_is_bounded()
    {
        _schedule.SetNodes(Enumerable.Range(1, 10_000).Select(port => new Address("akka.tcp", "s", "here", port)), TimeSpan.Zero);
        Assert.Equal(DuplicateGroupProbeSchedule.MaxNodes, _schedule.TakeDue(TimeSpan.Zero).Count);
    }
}
