using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Deployments;

/// <summary>An upgraded node leads an actor that has a new command, which the member n3 cannot run.</summary>
public sealed class NewCommandTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void Objection_of_a_member_expires_once_it_stays_down(int sleepAfter) => SimulatedWorld.Run(1, world =>
    {
        var group = Deploy(world, sleepAfter);
        Assert.Contains("n3 can't run it", RejectionIn(group), StringComparison.Ordinal);
        world.RunFor(2 * Minute);
        Assert.Contains("n3 can't run it", RejectionIn(group), StringComparison.Ordinal);

        world.RunFor(3 * Pause);
        world["n3"].Crash();
        RejectionIn(group);
        world.RunFor(Pause);
        Assert.Contains("The unreachable member n3", RejectionIn(group), StringComparison.Ordinal);
        world.RunFor(Minute);

        Assert.Equal(10, group.Ask<int>("n1", new Multiply(2), Minute));
        group.Start("n3", Props.Create<Calculator>(true));
        world.RunFor(Pause);
        Assert.Equal(10, group.Ask<int>("n3", new SmrQuery(new GetValue(), ReadConsistency.Local), Minute));
    });

    [Fact]
    public void Quiesced_leader_asks_its_members() => SimulatedWorld.Run(2, world =>
    {
        var group = Deploy(world, sleepAfter: 10);
        world.RunFor(Minute);
        var client = Smr.Get(world["n1"].System).Client(group.Name);
        world.RunUntil(client.TakeSnapshot(), Minute);
        Assert.True(world.RunUntil(client.Status(), Minute).IsAsleep);

        Assert.Contains("n3 can't run it", RejectionIn(group), StringComparison.Ordinal);
    });

    private static SimulatedGroup Deploy(SimulatedWorld world, int sleepAfter)
    {
        var config = ConfigurationFactory.ParseString($"akka.smr.group.raft.sleep-after = {sleepAfter} s");
        var group = new SimulatedGroup(world, "calculator", Props.Create<Calculator>(false), ["n1", "n2", "n3"], config);
        foreach (var node in group.Members)
            group.Start(node, Props.Create<Calculator>(node != "n3"));
        group.Ask<int>("n1", new Assign(5), Minute);
        var client = Smr.Get(world["n1"].System).Client(group.Name);
        while (world.RunUntil(client.Status(), Minute).Role != "Leader")
            world.RunUntil(client.TransferLeadership("n1"), Minute);
        world.RunFor(Pause);
        return group;
    }

    private static string RejectionIn(SimulatedGroup group)
    {
        var rejected = Assert.Throws<SmrRejectedException>(() => group.Ask<int>("n1", new Multiply(2), Minute));
        Assert.Equal(SmrRejection.NotYetHandled, rejected.Reason);
        return rejected.Message;
    }

    internal sealed record Assign(int Value);

    internal sealed record Multiply(int Factor);

    internal sealed record GetValue;

    internal sealed class Calculator : StateMachineActor
    {
        private int _value;

        public Calculator(bool multiplies)
        {
            Command<Assign>(assign => _value = assign.Value);
            if (multiplies)
                Command<Multiply>(multiply => _value *= multiply.Factor);
            Query<GetValue>(_ => _value);
            Snapshot(() => _value, saved => _value = saved);
        }
    }
}
