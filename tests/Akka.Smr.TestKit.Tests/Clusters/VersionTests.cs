using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>Tests rolling upgrades of a state machine on simulated nodes.</summary>
public sealed class VersionTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);
    private static readonly Props Old = Props.Create<TillV1>();
    private static readonly Props New = Props.Create<Till>();

    [Fact]
    public void Group_switches_version_once_the_last_member_is_upgraded() => SimulatedWorld.Run(1, world =>
    {
        var group = Bootstrap(world, Old);
        Assert.Equal(new Takings(10), group.Ask<Takings>("n1", new Sell(10), Soon));

        foreach (var member in group.Members)
        {
            Assert.Throws<SmrRejectedException>(() => group.Ask<Takings>("n1", new SellTaxed(1, 1), Soon));
            group.Ask<Takings>("n2", new SellCheaply(2), Soon);
            world[member].Kill();
            group.Start(member, New);
            world.RunFor(TimeSpan.FromSeconds(3));
        }

        Assert.Equal(2, StatusOf(world, "n3").StateMachineVersion);
        Assert.Equal(new Takings(18), group.Ask<Takings>("n1", new SellTaxed(5, 1), Soon));
        Assert.Throws<SmrRejectedException>(() => group.Ask<Takings>("n1", new SellCheaply(2), Soon));
    });

    [Fact]
    public void Version_limit_prevents_the_version_switch() => SimulatedWorld.Run(2, world =>
    {
        var group = Bootstrap(world, New, "akka.smr.group.state-machine-version-limit = 1");
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(1, StatusOf(world, "n1").StateMachineVersion);
        Assert.Equal(new Takings(1), group.Ask<Takings>("n1", new SellCheaply(2), Soon));
    });

    [Fact]
    public void Version_switch_waits_for_a_member_that_is_down() => SimulatedWorld.Run(3, world =>
    {
        var group = Bootstrap(world, Old);
        foreach (var member in group.Members)
            world[member].Kill();
        group.Start("n1", New);
        group.Start("n2", New);
        group.Ask<Takings>("n1", new Sell(2), Soon);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(1, StatusOf(world, "n1").StateMachineVersion);
        group.Start("n3", New);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(2, StatusOf(world, "n1").StateMachineVersion);
    });

    [Fact]
    public void Node_restarted_with_old_code_stops_and_reports_a_fault() => SimulatedWorld.Run(4, world =>
    {
        var group = Bootstrap(world, New);
        group.Ask<Takings>("n1", new SellTaxed(2, 1), Soon);
        world["n3"].Kill();
        group.Start("n3", Old);
        world.RunFor(TimeSpan.FromSeconds(5));

        var status = StatusOf(world, "n3");

        Assert.Equal((false, ReplicaFault.MachineFailed), (status.IsHealthy, status.FaultKind));
        Assert.Contains("runs version 2", status.Fault);
        Assert.Equal(new Takings(4), group.Ask<Takings>("n1", new Sell(2), Soon));
    });

    private static SimulatedGroup Bootstrap(SimulatedWorld world, Props machine, string further = "")
    {
        var group = new SimulatedGroup(world, "till", machine, ["n1", "n2", "n3"], ConfigurationFactory.ParseString(further));
        group.Start();
        group.Ask<Takings>("n1", new GetTakings(), Soon);
        world.RunFor(TimeSpan.FromSeconds(3));
        return group;
    }

    private static GroupStatus StatusOf(SimulatedWorld world, string node)
    {
        var replica = ((ExtendedActorSystem)world[node].System).Provider.ResolveActorRef("akka://sim/system/smr-replica-till");
        return world.RunUntil(replica.Ask<StatusReport>(GetStatus.Instance), Soon).Status;
    }
}
