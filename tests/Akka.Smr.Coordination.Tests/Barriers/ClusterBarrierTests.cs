using Akka.Smr.Coordination.Barriers;
using Akka.Smr.Coordination.Tests.Simulated;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Barriers;

[Trait("Category", "Slow")]
public sealed class ClusterBarrierTests
{
    [Fact]
    public void All_enter_and_leave_together_round_after_round() => CoordinationWorld.Run(1, world =>
    {
        for (var round = 0; round < 3; round++)
        {
            var entering = new List<Task<BarrierRound>> { Enter(world, "n1"), Enter(world, "n2") };
            world.ExpectToWait(Task.WhenAny(entering));
            entering.Add(Enter(world, "guest"));
            var inside = world.Await(Task.WhenAll(entering));

            var leaving = new List<Task> { inside[0].Leave(), inside[2].Leave() };
            world.ExpectToWait(Task.WhenAny(leaving));
            leaving.Add(inside[1].Leave());
            world.Await(Task.WhenAll(leaving));
        }
    });

    [Fact]
    public void Late_participant_joins_the_next_round() => CoordinationWorld.Run(2, world =>
    {
        var first = world.Await(Task.WhenAll(Enter(world, "n1"), Enter(world, "n2"), Enter(world, "n3")));
        var second = Task.WhenAll(Enter(world, "n1"), Enter(world, "n2"), Enter(world, "guest"));
        world.AwaitKeys("x.barrier/in/", 6);
        world.ExpectToWait(second);
        world.Await(Task.WhenAll(first.Select(inside => inside.Leave())));
        world.Await(second);
    });

    [Fact]
    public void Leave_does_not_wait_for_a_killed_participant() => CoordinationWorld.Run(3, world =>
    {
        var inside = world.Await(Task.WhenAll(Enter(world, "n1"), Enter(world, "n2"), Enter(world, "guest")));
        var leaving = Task.WhenAll(inside[0].Leave(), inside[1].Leave());
        world.ExpectToWait(leaving);
        world.World["guest"].Kill();
        world.Await(leaving);
    });

    [Fact]
    public void Failed_or_cancelled_Enter_does_not_count_as_a_participant() => CoordinationWorld.Run(4, world =>
    {
        using var givesUp = new CancellationTokenSource();
        var two = Task.WhenAll(Enter(world, "n1"), Enter(world, "n2"));
        world.AwaitKeys("x.barrier/in/", 2);
        var third = world["n3"].Barrier("x", 4).Enter(givesUp.Token);
        Assert.Throws<InvalidOperationException>(() => world.Await(third));

        third = world["n3"].Barrier("x", 3).Enter(new CancellationToken(canceled: true));
        Assert.ThrowsAny<OperationCanceledException>(() => world.Await(third));
        world.ExpectToWait(two);
        world.Await(Enter(world, "guest"));
        world.Await(two);
    });

    [Fact]
    public void Party_with_another_count_does_not_complete_a_round() => CoordinationWorld.Run(5, world =>
    {
        var first = Enter(world, "n1");
        world.AwaitKeys("x.barrier/in/", 1);

        // The slow links keep the mistaken party's key in place while the next party arrives.
        world.World.Network.Around(CoordinationWorld.Guest).Delay(Latency.Of(TimeSpan.FromMilliseconds(200)));
        var mistaken = world[CoordinationWorld.Guest].Barrier("x", 4).Enter();
        world.AwaitKeys("x.barrier/in/", 2);
        var second = Enter(world, "n2");

        Assert.Contains("same count", Assert.Throws<InvalidOperationException>(() => world.Await(mistaken)).Message);
        world.ExpectToWait(Task.WhenAny(first, second));
        world.Await(Task.WhenAll(first, second, Enter(world, "n3")));
    });

    private static Task<BarrierRound> Enter(CoordinationWorld world, string node) => world[node].Barrier("x", 3).Enter();
}
