using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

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

        world.RunFor(2 * Minute);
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

    [Fact]
    public void First_command_is_served_after_a_member_has_died_during_quiescence() => SimulatedWorld.Run(3, world =>
    {
        var group = Deploy(world, sleepAfter: 10);
        RejectionIn(group);
        world.RunFor(Minute);

        world["n3"].Kill();
        world.RunFor(2 * Minute);

        Assert.Equal(10, group.Ask<int>("n1", new Multiply(2), Minute));
    });

    [Theory]
    [InlineData(false, 40)]
    [InlineData(true, 150)]
    public void New_leader_awaits_a_member_from_which_it_has_not_heard_yet(bool isKilled, int latency) => SimulatedWorld.Run(4, world =>
    {
        var group = Deploy(world, sleepAfter: 0);
        var client = Smr.Get(world["n2"].System).Client(group.Name);
        world.Network.Between("n2", "n3").Delay(Latency.Of(TimeSpan.FromMilliseconds(latency)));

        // n3 misses an entry, so that it cannot win.
        world.Network.Between("n1", "n3").Partition();
        group.Ask<int>("n1", new Assign(6), Minute);
        if (isKilled)
            world["n1"].Kill();
        else
            _ = client.TransferLeadership("n2");
        while (world.RunUntil(client.Status(), Minute).Role != "Leader")
            world.RunFor(TimeSpan.FromMilliseconds(1));

        // The outcome is unknown instead of rejected if the proxy has resent the command meanwhile.
        var failure = Assert.ThrowsAny<Exception>(() => group.Ask<int>("n2", new Multiply(2), Minute));
        Assert.Contains("n3 can't run it", failure.Message, StringComparison.Ordinal);
        Assert.Equal(6, group.Ask<int>("n3", new GetValue(), Minute));
    });

    [Fact]
    public void Quiesced_leader_switches_to_the_version_with_the_command() => SimulatedWorld.Run(5, world =>
    {
        var group = Deploy(world, sleepAfter: 10);
        group.Ask<int>("n1", new Assign(-1), Minute);
        InstallVersion2(world, group, [.. group.Members]);
        group.Ask<int>("n1", new Assign(3), Minute);
        world.RunFor(3 * Pause);
        foreach (var node in group.Members)
            world.RunUntil(Smr.Get(world[node].System).Client(group.Name).TakeSnapshot(), Minute);
        world.RunFor(10 * Minute);

        Assert.Equal(6, group.Ask<int>("n1", new Multiply(2), Minute));
    });

    [Fact]
    public void Member_that_lacks_the_switch_to_a_version_causes_no_rejection() => SimulatedWorld.Run(6, world =>
    {
        var group = Deploy(world, sleepAfter: 0);
        InstallVersion2(world, group, "n1", "n3");
        world.MakeLeader(group, "n1");
        world.RunFor(Pause);

        // n3 supports the version, but misses the switch and cannot store the snapshot that follows.
        var links = world.Network.Across(["n3"], ["n1", "n2"]);
        links.Partition();
        InstallVersion2(world, group, "n2");
        world.RunFor(Minute);
        world.RunUntil(Smr.Get(world["n1"].System).Client(group.Name).TakeSnapshot(), Minute);
        world["n3"].Disk.Stall();
        links.Heal();
        world.RunFor(Pause);

        Assert.Equal([10, 20, 40], group.Members.Select(node => group.Ask<int>(node, new Multiply(2), Minute)).ToList());
    });

    [Fact]
    public void New_client_reads_from_an_upgraded_follower_before_the_switch() => SimulatedWorld.Run(7, world =>
    {
        var group = Deploy(world, sleepAfter: 0);
        InstallVersion2(world, group, "n3");
        var smr = Smr.Get(world.AddNode("client", SimulatedGroup.NodeSettings).Start());
        world.Network.Across(["client"], ["n1", "n2"]).Partition();

        var members = GroupSettings.Create(group.Name, world["n1"].System.Settings.Config).Members;
        smr.StartProxy(GroupSettings.Create(group.Name, smr.System.Settings.Config) with { Members = members });
        var read = world.RunUntil(smr.Client(group.Name).Query<int>(new GetValue(), ReadConsistency.Local), Minute);

        Assert.Equal((null, 5), (read.Detail, read.Value));
    });

    private static void InstallVersion2(SimulatedWorld world, SimulatedGroup group, params string[] nodes)
    {
        foreach (var node in nodes)
        {
            world[node].Kill();
            group.Start(node, Props.Create<UnsignedCalculator>());
        }

        world.RunFor(Pause);
    }

    private static SimulatedGroup Deploy(SimulatedWorld world, int sleepAfter)
    {
        var config = ConfigurationFactory.ParseString($"akka.smr.group.raft {{ sleep-after = {sleepAfter} s, trailing-entries = 0 }}");
        var group = new SimulatedGroup(world, "calculator", Props.Create<Calculator>(false), ["n1", "n2", "n3"], config);
        foreach (var node in group.Members)
            group.Start(node, Props.Create<Calculator>(node != "n3"));
        group.Ask<int>("n1", new Assign(5), Minute);
        world.MakeLeader(group, "n1");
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

    [StateMachineVersion(2)]
    internal sealed class UnsignedCalculator : StateMachineActor
    {
        private uint _value;

        public UnsignedCalculator()
        {
            Command<Multiply>(multiply => (int)(_value *= (uint)multiply.Factor));
            Snapshot(() => _value, saved => _value = saved);
            Upgrade<int>(Props.Create<Calculator>(false), old => _value = checked((uint)old));
        }
    }
}
