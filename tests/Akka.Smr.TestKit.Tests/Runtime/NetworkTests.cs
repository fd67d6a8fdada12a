using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Runtime;

/// <summary>Tests how simulated network faults affect Akka.Remote.</summary>
public class NetworkTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly Config Configuration = ConfigurationFactory.ParseString("akka.actor.provider = remote");

    private readonly SimulatedWorld _world = new(1);

    public NetworkTests()
    {
        foreach (var name in new[] { "n1", "n2", "n3" })
            _world.AddNode(name, Configuration).Start().ActorOf(Props.Create(() => new Echo()), "echo");
    }

    [Fact]
    public void Nodes_are_addressed_by_their_names()
    {
        Assert.Equal("hello", Ask("n1", "n2", "hello"));
        Assert.Equal("akka.tcp://sim@n2:2552", ((ExtendedActorSystem)_world["n2"].System).Provider.DefaultAddress.ToString());
    }

    [Theory]
    [InlineData("hostname = 0.0.0.0, port = 4711", "other:4711")]
    [InlineData("hostname = inside, public-hostname = outside, port = 1, public-port = 2", "outside:2")]
    [InlineData("port = 0", "other:49152")]
    public void Nodes_are_reachable_at_their_configured_address(string transport, string address)
    {
        var config = ConfigurationFactory.ParseString($"akka.remote.dot-netty.tcp {{ {transport} }}").WithFallback(Configuration);
        _world.AddNode("other", config).Start().ActorOf(Props.Create(() => new Echo()), "echo");
        var echo = ((ExtendedActorSystem)_world["n1"].System).Provider.ResolveActorRef($"akka.tcp://sim@{address}/user/echo");
        Assert.Equal("?", _world.RunUntil(echo.Ask<string>("?"), Second));
    }

    [Fact]
    public void Each_direction_has_its_own_delay()
    {
        Ask("n1", "n2", "connect");
        _world.Network.OneWay("n1", "n2").Delay(Latency.Of(2 * Second));
        _world.Network.OneWay("n2", "n1").Delay(Latency.Of(3 * Second));
        var start = _world.Now;

        Ask("n1", "n2", "?");

        Assert.InRange(_world.Now - start, 5 * Second, 5.01 * Second);
    }

    [Fact]
    public void Messages_of_one_sender_keep_their_order_under_random_delays()
    {
        _world.Network.All.Delay(Latency.Between(TimeSpan.Zero, Second)).Loss(0.05);
        var received = Collect("n2");
        for (var i = 0; i < 500; i++) Ref("n1", "n2", "collector").Tell(i);
        _world.RunUntil(() => received.Count == 500, TimeSpan.FromHours(1));
        Assert.Equal(Enumerable.Range(0, 500).Cast<object>(), received);
    }

    [Fact]
    public void Messages_of_two_senders_come_in_either_order()
    {
        var orders = Enumerable.Range(0, 30).Select(seed =>
        {
            var world = new SimulatedWorld((ulong)seed);
            foreach (var name in new[] { "n1", "n2", "n3" }) world.AddNode(name, Configuration).Start();
            var received = new List<object>();
            world["n3"].System.ActorOf(Props.Create(() => new Collector(received)), "collector");
            foreach (var name in new[] { "n1", "n2" }) Ref(world, name, "n3", "collector").Tell(name);
            world.RunUntil(() => received.Count == 2, Second);
            return string.Join(' ', received);
        }).ToList();

        Assert.Equal(["n1 n2", "n2 n1"], orders.Distinct().Order());
    }

    [Fact]
    public void Partition_holds_messages_silently_and_delivers_them_after_healing()
    {
        var received = Collect("n2");
        Ask("n1", "n2", "connect");
        _world.Network.Between("n1", "n2").Partition();
        Ref("n1", "n2", "collector").Tell("late");
        _world.RunFor(60 * Second);
        Assert.Empty(received);

        _world.Network.Between("n1", "n2").Heal();
        _world.RunFor(2 * Second);
        Assert.Equal(["late"], received);
    }

    [Fact]
    public void A_partition_of_one_direction_lets_the_other_pass()
    {
        var (atOne, atTwo) = (Collect("n1"), Collect("n2"));
        Ask("n1", "n2", "connect");
        _world.Network.OneWay("n2", "n1").Partition();
        Ref("n1", "n2", "collector").Tell("there");
        Ref("n2", "n1", "collector").Tell("back");
        _world.RunFor(10 * Second);
        Assert.Equal(["there"], atTwo);
        Assert.Empty(atOne);
    }

    [Fact]
    public void Partial_partition_leaves_a_third_node_connected_to_both_sides()
    {
        _world.Network.Between("n1", "n2").Partition();
        Assert.Equal("?", Ask("n1", "n3", "?"));
        Assert.Equal("?", Ask("n3", "n2", "?"));
        Assert.Throws<SimulationException>(() => Ask("n1", "n2", "?"));
    }

    [Fact]
    public void Partition_between_node_sets_keeps_each_set_connected()
    {
        _world.Network.Across(["n1"], ["n2", "n3"]).Partition();
        Assert.Equal("?", Ask("n2", "n3", "?"));
        Assert.Throws<SimulationException>(() => Ask("n1", "n3", "?"));
        _world.Network.All.Heal();
        _world.RunFor(30 * Second);
        Assert.Equal("?", Ask("n1", "n3", "?"));
    }

    [Fact]
    public void Connection_reset_is_seen_on_both_sides_and_gates_the_association()
    {
        var (atOne, atTwo) = (LossesSeenBy("n1"), LossesSeenBy("n2"));

        Ask("n1", "n2", "connect");
        _world.Network.Between("n1", "n2").Reset();
        _world.RunFor(0.1 * Second);
        Assert.NotEmpty(atOne);
        Assert.NotEmpty(atTwo);

        var received = Collect("n2");
        Ref("n1", "n2", "collector").Tell("gated");
        _world.RunFor(4 * Second);
        Assert.Empty(received);
        _world.RunFor(2 * Second);
        Ref("n1", "n2", "collector").Tell("open again");
        _world.RunFor(Second);
        Assert.Equal(["open again"], received);
    }

    [Theory]
    [InlineData(0.0, new[] { "one", "two", "three" })]
    [InlineData(1.0, new[] { "one", "two", "three", "one", "two" })]
    public void Messages_delivered_before_a_reset_may_be_duplicated_after_it(double probability, string[] expected)
    {
        _world.Network.OneWay("n1", "n2").Duplication(probability);
        var received = Collect("n2");
        foreach (var text in new[] { "one", "two" }) Ref("n1", "n2", "collector").Tell(text);
        _world.RunFor(Second);
        _world.Network.Between("n1", "n2").Reset();
        _world.RunFor(6 * Second);
        Ref("n1", "n2", "collector").Tell("three");
        _world.RunFor(Second);
        Assert.Equal(expected.Order(), received.Cast<string>().Order());
    }

    [Fact]
    public void Packet_loss_adds_delay_and_total_loss_breaks_the_connection()
    {
        Ask("n1", "n2", "connect");
        var lost = LossesSeenBy("n1");

        _world.Network.OneWay("n1", "n2").Loss(0.5);
        var start = _world.Now;
        for (var i = 0; i < 10; i++) Ask("n1", "n2", "?");
        Assert.True(_world.Now - start > Second);
        Assert.Empty(lost);

        _world.Network.OneWay("n1", "n2").Loss(1);
        Ref("n1", "n2", "echo").Tell("?");
        _world.RunFor(Second);
        Assert.NotEmpty(lost);
    }

    [Fact]
    public void Process_kill_is_noticed_at_once_and_a_machine_crash_only_after_its_restart()
    {
        var lost = LossesSeenBy("n1");
        Ask("n1", "n2", "connect");
        Ask("n1", "n3", "connect");

        _world["n2"].Kill();
        _world.RunFor(Second);
        Assert.NotEmpty(lost);

        lost.Clear();
        _world["n3"].Crash();
        _world.RunFor(30 * Second);
        Assert.Empty(lost);
        _world["n3"].Start();
        _world.RunFor(Second);
        Assert.NotEmpty(lost);
    }

    [Fact]
    public void A_restarted_node_is_reached_again()
    {
        Ask("n1", "n2", "connect");
        _world["n2"].Restart().ActorOf(Props.Create(() => new Echo()), "echo");
        _world.RunFor(6 * Second);
        Assert.Equal("?", Ask("n1", "n2", "?"));
    }

    [Fact]
    public void Paused_node_receives_pending_messages_when_it_resumes()
    {
        Ask("n1", "n2", "connect");
        var received = Collect("n2");
        _world["n2"].Pause();
        Ref("n1", "n2", "collector").Tell("?");
        _world.RunFor(60 * Second);
        Assert.Empty(received);
        _world["n2"].Resume();
        _world.RunFor(Second);
        Assert.Equal(["?"], received);
    }

    [Fact]
    public void Paused_node_accepts_no_connections_until_it_resumes()
    {
        _world["n2"].Pause();
        var answer = Ref("n1", "n2", "echo").Ask<string>("?");
        _world.RunFor(5 * Second);
        Assert.False(answer.IsCompleted);
        _world["n2"].Resume();
        Assert.Equal("?", _world.RunUntil(answer, Second));
    }

    [Fact]
    public void Connection_to_an_unresponsive_node_fails_after_the_retransmission_timeout()
    {
        var lost = LossesSeenBy("n1");
        Ask("n1", "n2", "connect");
        _world.Network.RetransmissionTimeout = 20 * Second;
        _world.Network.Between("n1", "n2").Partition();
        Ref("n1", "n2", "echo").Tell("?");
        _world.RunFor(19 * Second);
        Assert.Empty(lost);
        _world.RunFor(2 * Second);
        Assert.NotEmpty(lost);
    }

    private static IActorRef Ref(SimulatedWorld world, string from, string to, string name) =>
        ((ExtendedActorSystem)world[from].System).Provider.ResolveActorRef($"akka.tcp://sim@{to}:2552/user/{name}");

    private IActorRef Ref(string from, string to, string name) => Ref(_world, from, to, name);

    private string Ask(string from, string to, string message) => _world.RunUntil(Ref(from, to, "echo").Ask<string>(message), 20 * Second);

    private List<object> LossesSeenBy(string node)
    {
        var lost = new List<object>();
        var system = _world[node].System;
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Collector(lost))), typeof(DisassociatedEvent));
        return lost;
    }

    private List<object> Collect(string node)
    {
        var received = new List<object>();
        _world[node].System.ActorOf(Props.Create(() => new Collector(received)), "collector");
        return received;
    }
}
