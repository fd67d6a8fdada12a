using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Sockets;
using Akka.Smr.Transport.Addressing;
using Xunit;

namespace Akka.Smr.Tests.Remoting;

/// <summary>Tests what the defaults do to the application's own connections.</summary>
public sealed class ConnectionTests : RemotingTest
{
    private const string PassiveHint = "set akka.remote.use-passive-connections = on";

    /// <summary>The partition lasts until the socket transport has closed its connection, and has failed to open another one.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Partition_loses_no_message_on_DotNetty_and_makes_the_socket_transport_reconnect()
    {
        using var dotNetty = new TcpRelay();
        using var sockets = new TcpRelay();
        var received = new ConcurrentQueue<int>();
        var overDotNetty = Connect(Start(""), StartBehind(dotNetty, Config.Empty), received);
        var impatient = Start(SocketTransport.Selection.WithFallback("akka.remote.dot-netty.tcp.connection-timeout = 5 s"));
        var warnings = WarningsOf(impatient);
        var receivedOverSockets = new ConcurrentQueue<int>();
        var overSockets = Connect(impatient, StartBehind(sockets, SocketTransport.Selection), receivedOverSockets);
        var sent = 0;
        await SendUntil(() => !received.IsEmpty && !receivedOverSockets.IsEmpty);
        var connections = sockets.Accepted;

        dotNetty.Partition();
        sockets.Partition();
        await SendUntil(() => sockets.Accepted >= connections + 2);
        dotNetty.Heal();
        sockets.Heal();
        var healedAt = sent;
        await SendUntil(() => received.Last() > healedAt && receivedOverSockets.Last() > healedAt);

        var numbers = received.ToArray();
        Assert.Equal(Enumerable.Range(1, numbers[^1]), numbers);
        Assert.True(Has(warnings, $"set {HeartbeatPause.Key} = 120 s"));

        Task SendUntil(Func<bool> condition) => Polling.Until(
            "the next stage",
            () =>
            {
                sent++;
                overDotNetty.Tell(sent, ActorRefs.NoSender);
                overSockets.Tell(sent, ActorRefs.NoSender);
                return condition();
            },
            WaitTimeout);
    }

    [Theory]
    [InlineData("", true, true)]
    [InlineData("", false, false)]
    [InlineData($"{HeartbeatPause.Key} = 120 s", true, false)]
    public void Pause_is_shortened_only_for_the_socket_transport_and_without_a_value_of_the_application(
        string own, bool usesSockets, bool isShortened)
    {
        var config = (usesSockets ? SocketTransport.Selection : "akka.loglevel = OFF").WithFallback(own).WithFallback(SmrDefaults.Config);

        Assert.Equal(isShortened, HeartbeatPause.IsShortened(config));
    }

    /// <summary>Akka.Remote alone would answer after 120 s, which is longer than the test waits.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Node_that_restarts_without_closing_its_connections_is_answered()
    {
        using var ofSurvivor = new TcpRelay();
        using var ofRestarted = new TcpRelay();
        var guardian = $"{StartBehind(ofSurvivor, Config.Empty).Provider.DefaultAddress}/user";
        var before = StartBehind(ofRestarted, Config.Empty);
        await before.ActorSelection(guardian).ResolveOne(WaitTimeout);

        ofSurvivor.SilenceOpenConnections();
        ofRestarted.SilenceOpenConnections();
        await before.Terminate();
        var after = StartBehind(ofRestarted, Config.Empty);

        var answers = new ConcurrentQueue<ActorIdentity>();
        var asker = Record(after, answers);
        await Polling.Until(
            "the restarted node is answered",
            () =>
            {
                after.ActorSelection(guardian).Tell(new Identify(0), asker);
                return !answers.IsEmpty;
            },
            WaitTimeout);
    }

    [Fact]
    public async Task Client_that_cannot_be_reached_causes_a_warning_whose_remedy_works()
    {
        var server = Start("");
        var warnings = WarningsOf(server);
        var client = Start($"akka.remote.dot-netty.tcp.public-port = {FreePorts.Take(1)[0]}");
        var asker = Record(client, new ConcurrentQueue<ActorIdentity>());

        await Polling.Until(
            "the warning",
            () =>
            {
                client.ActorSelection($"{server.Provider.DefaultAddress}/user").Tell(new Identify(0), asker);
                return Has(warnings, PassiveHint);
            },
            WaitTimeout);

        var corrected = Start("akka.remote.use-passive-connections = on");
        var usualClient = Start($"akka.remote {{ use-passive-connections = on, dot-netty.tcp.public-port = {FreePorts.Take(1)[0]} }}");
        await usualClient.ActorSelection($"{corrected.Provider.DefaultAddress}/user").ResolveOne(WaitTimeout);
    }

    [Theory]
    [InlineData("", false, true)]
    [InlineData("", true, false)]
    [InlineData("akka.remote.use-passive-connections = on", false, false)]
    public void Failed_connection_causes_the_warning_only_if_the_peer_was_never_reached_and_still_sends(
        string own, bool wasReached, bool warns)
    {
        List<string> warnings = [];
        var connections = new OpenConnections(Start($"akka.actor.provider = local\n{own}"), warnings.Add);
        var inbound = new OpenConnection("peer", 1, isOutbound: false, static () => { });
        connections.Add(inbound);
        if (wasReached)
            connections.Add(new OpenConnection("peer", 1, isOutbound: true, static () => { }));

        connections.OnConnecting("peer")();
        Assert.Empty(warnings);
        connections.OnFrame(inbound);

        Assert.Equal(warns, warnings.Exists(static warning => warning.Contains(PassiveHint, StringComparison.Ordinal)));
    }

    private static ActorSelection Connect(ActorSystem sender, ExtendedActorSystem receiver, ConcurrentQueue<int> received)
    {
        Record(receiver, received, "numbers");
        return sender.ActorSelection($"{receiver.Provider.DefaultAddress}/user/numbers");
    }

    private ExtendedActorSystem StartBehind(TcpRelay relay, Config transport)
    {
        relay.Target = FreePorts.Take(1)[0];
        return Start(ConfigurationFactory.ParseString($"akka.remote.dot-netty.tcp {{ port = {relay.Target}, public-port = {relay.Port} }}")
            .WithFallback(transport));
    }
}
