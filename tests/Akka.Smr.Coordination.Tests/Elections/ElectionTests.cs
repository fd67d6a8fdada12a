using Akka.Smr.Coordination.Elections;
using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Elections;

public sealed class ElectionTests
{
    [Fact]
    public void Next_candidate_is_elected_when_the_leader_resigns() => CoordinationWorld.Run(1, world =>
    {
        Assert.Null(world.Await(world["n1"].Election("x").Leader()));
        var first = world.Await(world["n1"].Election("x").Campaign("one"));
        var second = world["n2"].Election("x").Campaign("two");
        world.ExpectToWait(second);
        Assert.Equal(new ElectedLeader("one", first.Token), world.Await(world["n3"].Election("x").Leader()));

        world.Await(first.Proclaim("uno"));
        world.Await(first.Proclaim("eins"));
        Assert.Equal(new ElectedLeader("eins", first.Token), world.Await(world["n3"].Election("x").Leader()));

        world.Await(first.DisposeAsync());
        Assert.True(first.Lost.IsCancellationRequested);
        var next = world.Await(second);
        Assert.True(next.Token > first.Token);
        Assert.Equal(new ElectedLeader("two", next.Token), world.Await(world["n3"].Election("x").Leader()));
    });

    [Fact]
    public void Proclaim_by_a_deposed_leader_throws() => CoordinationWorld.Run(2, world =>
    {
        var deposed = world.Await(world["guest"].Election("x").Campaign("one"));
        var next = world["n1"].Election("x").Campaign("two");
        world.World["guest"].Pause();
        world.Await(next);
        world.World["guest"].Resume();
        Assert.False(deposed.IsHeld);
        Assert.Throws<NoLongerHeldException>(() => world.Await(deposed.Proclaim("still me")));
        Assert.Equal("two", world.Await(world["n1"].Election("x").Leader())!.Value);
    });

    [Fact]
    public void Leaders_stream_reports_every_leader_change() => CoordinationWorld.Run(3, world =>
    {
        using var enough = new CancellationTokenSource();
        var observed = new List<string?>();
        var listening = Listen();
        Expect(null);
        var first = world.Await(world["n1"].Election("x").Campaign("one"));
        Expect("one");
        var second = world["guest"].Election("x").Campaign("two");
        world.Await(first.Proclaim("uno"));
        Expect("uno");
        world.Await(first.DisposeAsync());
        Expect("two");
        Assert.True(world.Await(second).IsHeld);
        world.World["guest"].Kill();
        Expect(null);
        Assert.Equal([null, "one", "uno", "two", null], observed);

        enough.Cancel();
        Assert.ThrowsAny<OperationCanceledException>(() => world.Await(listening));

        void Expect(string? leader) => world.Await(() => observed.Count > 0 && observed[^1] == leader);

        async Task Listen()
        {
            await foreach (var leader in world["n3"].Election("x").Leaders(enough.Token))
                observed.Add(leader?.Value);
        }
    });
}
