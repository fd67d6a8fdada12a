using Akka.Smr.Aggregates.Model;
using Akka.Smr.Projections;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>Tests what a cancelled or failing call does to a subscriber's position, and to the waits for it.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SubscriberFailureTests
{
    private const string Members = "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1, shards = 2";

    [Theory]
    [InlineData("stop")]
    [InlineData("timeout")]
    [InlineData("pause")]
    [InlineData("partition")]
    public void Call_that_returns_at_its_cancellation_gets_its_events_again(string cause) => SimulatedWorld.Run(1, world =>
    {
        var numbers = StartOnProxy(world);
        var calls = 0;
        numbers.ReturnsIfCancelled = true;
        numbers.Before = (_, wait) => ++calls == 1 ? wait(TimeSpan.FromHours(1)) : Task.CompletedTask;
        numbers.Add("a", 1);
        world.RunUntil(() => calls == 1, SubscribedRegion.Long);

        if (cause == "stop")
        {
            _ = world["n2"].Leave();
            numbers.Subscribe(world["n1"].System);
        }
        else if (cause == "pause")
        {
            numbers.Await(numbers.On("n2").Pause());
            numbers.Await(numbers.On("n2").Resume());
        }
        else if (cause == "partition")
        {
            world.Network.Between("n1", "n2").Partition();
            world.RunFor(TimeSpan.FromSeconds(8));
            world.Network.Between("n1", "n2").Heal();
        }

        numbers.AwaitCurrent(cause == "stop" ? "n1" : "n2");
        Assert.Equal([1], numbers.Numbers);
    });

    [Fact]
    public void Wait_after_an_event_that_keeps_failing_throws_on_every_node_until_the_cause_is_corrected() => SimulatedWorld.Run(2, world =>
    {
        var numbers = StartOnProxy(world);
        numbers.Subscribe(world["n1"].System);
        var shards = numbers.Region.RunAdmin(static region => region.Plan()).Slices;
        var earlier = Enumerable.Range(0, 100).Select(static number => $"id{number}").First(id => ShardOf(id) != ShardOf("failing"));
        var later = Enumerable.Range(0, 100).Select(static number => $"id{number}").First(id => ShardOf(id) == ShardOf("failing"));
        numbers.Add(earlier, 1);
        numbers.AwaitCurrent();
        numbers.Before = static (number, _) => number == 2 ? throw new FormatException("secret") : Task.CompletedTask;
        numbers.Add("failing", 2);
        numbers.Add(later, 3);

        foreach (var node in numbers.Region.Nodes)
        {
            var wait = numbers.On(node).WaitFor(later);
            var stuck = Assert.ThrowsAny<InvalidOperationException>(() => world.RunUntil(wait, TimeSpan.FromSeconds(7)));
            Assert.Contains("smr projection skip numbers orders/", stuck.Message);
            Assert.DoesNotContain("secret", stuck.Message);
            numbers.Await(numbers.On(node).WaitFor(earlier));
        }

        numbers.Before = static (_, _) => Task.CompletedTask;
        numbers.AwaitCurrent();
        Assert.Equal([1, 2, 3], numbers.Numbers);

        int ShardOf(string id) => shards[Slices.Of(id)];
    });

    [Theory]
    [InlineData(typeof(FormatException), 2, 0, true)]
    [InlineData(typeof(FormatException), 9, 4, true)]
    [InlineData(typeof(IOException), 20, 0, true)]
    [InlineData(typeof(IOException), 45, 0, false)]
    public void Wait_outlasts_two_retries_a_short_failure_and_an_outage_below_the_maximum_lag(
        Type error, int failsFor, int callTakes, bool succeeds) => SimulatedWorld.Run(3, world =>
    {
        var numbers = StartOnProxy(world);
        var end = world.Now + TimeSpan.FromSeconds(failsFor);
        numbers.Before = async (_, wait) =>
        {
            await wait(TimeSpan.FromSeconds(callTakes));
            if (world.Now < end)
                throw (Exception)Activator.CreateInstance(error)!;
        };
        numbers.Add("a", 1);

        var failure = Record.Exception(() => numbers.AwaitCurrent("n2"));

        Assert.True(succeeds ? failure is null : failure is InvalidOperationException, $"{failure}");
    });

    private static SubscribedRegion StartOnProxy(SimulatedWorld world)
    {
        var numbers = new SubscribedRegion(world, 2, startAt: null, Members, "akka.smr.projections.max-lag = 30 s");
        numbers.Region.Start("n1");
        numbers.Region.StartProxy("n2");
        numbers.Region.Until(static plan => plan.IsFounded, SubscribedRegion.Long);
        numbers.StartAt = StartAt.Beginning;
        numbers.Subscribe(world["n2"].System);
        numbers.Until(static status => status.State == ProjectionState.Running, "n2");
        return numbers;
    }
}
