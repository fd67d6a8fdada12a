using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Serialization;
using Akka.Smr.Transport.Batching;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>Tests the batching of messages between the groups of two nodes, over the real Akka.Remote stack.</summary>
public sealed class MessageBatchingTests
{
    private const int FrameBytes = 32_000;
    private const string Replica = "smr-replica-a";
    private const string Proxy = "smr-proxy-a";

    private static readonly TimeSpan While = TimeSpan.FromSeconds(3);

    private readonly List<(string By, object Message, IActorRef Sender)> _received = [];
    private SimulatedWorld _world = null!;
    private IActorRef _proxy = ActorRefs.Nobody;

    private IEnumerable<MessageBatch> Batches => _received.Select(received => received.Message).OfType<MessageBatch>();

    [Fact]
    public void Queued_messages_are_sent_in_batches_that_fit_a_frame() => Run(() =>
    {
        Listen(Start("n2"), GroupPaths.Batcher);
        Handshake();

        Send(100, bytes: 1000);

        var serializer = new SmrSerializer(SystemOf("n1"));
        Assert.Equal(4, Batches.Count());
        Assert.Equal(100, Batches.Sum(batch => batch.Messages.Count));
        Assert.All(
            Batches, batch => Assert.InRange(serializer.ToBinary(batch).Length, 1, FrameBytes - Model.Settings.FrameBudget.EnvelopeBytes));
    });

    [Fact]
    public void Messages_keep_their_order_and_sender_during_the_handshake() => Run(() =>
    {
        Listen(StartWithGroups("n2"), Replica);

        for (var id = 0; id < 300; id++)
        {
            Tell(id, bytes: id % 50 == 0 ? FrameBytes - Model.Settings.FrameBudget.EnvelopeBytes : 10);
            _world.RunFor(TimeSpan.FromMilliseconds(id % 3));
        }

        _world.RunFor(While);
        Assert.Equal(Enumerable.Range(0, 300), IdsAt(Replica));
        Assert.All(
            _received, received => Assert.Equal(
                $"{SimulatedGroup.AddressOf("n1")}/system/{Proxy}#{_proxy.Path.Uid}", received.Sender.Path.ToSerializationFormat()));
    });

    [Fact]
    public void Node_receives_batches_only_while_its_version_supports_them() => Run(() =>
    {
        foreach (var reads in new[] { false, true, false })
        {
            Listen(Start("n2"), Replica);
            if (reads)
                Listen(SystemOf("n2"), GroupPaths.Batcher);
            Handshake();

            Send(5);

            Assert.Equal(reads ? (1, 0) : (0, 5), (Batches.Count(), IdsAt(Replica).Count()));
        }
    });

    [Fact]
    public void Reply_to_a_proxy_does_not_reach_its_next_incarnation() => Run(() =>
    {
        var former = Listen(StartWithGroups("n2"), Proxy).Path.Uid;
        var present = Listen(StartWithGroups("n2"), Proxy).Path.Uid;
        Handshake();

        Tell(1, to: $"{Proxy}#{former}");
        Tell(2, to: $"{Proxy}#{present}");

        _world.RunFor(While);
        Assert.Equal([2], IdsAt(Proxy));
    });

    [Fact]
    public void A_group_that_starts_late_gets_what_is_sent_from_then_on() => Run(() =>
    {
        StartWithGroups("n2");
        Handshake();
        Send(1);

        Listen(SystemOf("n2"), Replica);
        Send(2);

        Assert.Equal([0, 1], IdsAt(Replica));
    });

    [Fact]
    public void Unreadable_or_misaddressed_message_is_dropped_without_affecting_its_batch() => Run(() =>
    {
        Listen(StartWithGroups("n2"), Replica);
        Listen(SystemOf("n2"), "stranger");
        var valid = new BatchedMessage(
            new ActorEndpoint(Replica, 0), new ActorEndpoint(Proxy, 0), "DG1", DirectoryCodec.Write(Numbered(7, 1)));
        BatchedMessage[] messages = [valid with { Manifest = "X9" }, valid with { Message = new byte[] { 0xFF } },
            valid with { To = new("stranger", 0) }, valid with { To = new("..", 0) }, valid];

        OnOtherNode(GroupPaths.Batcher).Tell(new MessageBatch(messages), _proxy);

        _world.RunFor(While);
        Assert.Equal(Replica, Assert.Single(_received).By);
    });

    private static DescribeGroup Numbered(int id, int bytes) => new($"{id}".PadLeft(bytes));

    private void Run(Action script) => SimulatedWorld.Run(1, world =>
    {
        _world = world;
        var config = ConfigurationFactory.ParseString($$"""
            akka.remote.dot-netty.tcp.maximum-frame-size = {{FrameBytes}}b
            akka.smr.group {
              members = ["n1={{SimulatedGroup.AddressOf("n1")}}"]
              max-batch-bytes = 1 KiB
              snapshot-chunk-bytes = 1 KiB
              raft.max-append-bytes = 1 KiB
            }
            """).WithFallback(SimulatedGroup.NodeSettings).WithFallback(SmrSettings.Reference);
        world.AddNode("n1", config);
        world.AddNode("n2", config);
        _proxy = Listen(StartWithGroups("n1"), Proxy);
        script();
    });

    private ExtendedActorSystem SystemOf(string node) => (ExtendedActorSystem)_world[node].System;

    /// <summary>Starts a node without a message batcher, like a node of an earlier version.</summary>
    private ExtendedActorSystem Start(string node)
    {
        if (_world[node].State != NodeState.Down)
            _world[node].Kill();
        _world.RunFor(While);
        return (ExtendedActorSystem)_world[node].Start();
    }

    private ExtendedActorSystem StartWithGroups(string node)
    {
        var smr = Smr.Get(Start(node));
        smr.StartProxy("one");
        smr.StartProxy("two");
        return SystemOf(node);
    }

    private IActorRef Listen(ExtendedActorSystem system, string name) =>
        system.SystemActorOf(Props.Create(() => new Listener(_received)), name);

    private void Handshake()
    {
        Send(1);
        _received.Clear();
    }

    private void Send(int count, int bytes = 10)
    {
        for (var id = 0; id < count; id++)
            Tell(id, bytes);
        _world.RunFor(While);
    }

    private void Tell(int id, int bytes = 10, string to = Replica) =>
        MessageBatcher.Of(SystemOf("n1")).Tell(OnOtherNode(to), Numbered(id, bytes), _proxy);

    private IActorRef OnOtherNode(string name) =>
        SystemOf("n1").Provider.ResolveActorRef($"{SimulatedGroup.AddressOf("n2")}/system/{name}");

    private IEnumerable<int> IdsAt(string name) =>
        _received.Where(received => received.By == name).Select(
            received => int.Parse(((DescribeGroup)received.Message).Group, CultureInfo.InvariantCulture));

    private sealed class Listener(List<(string By, object Message, IActorRef Sender)> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add((Self.Path.Name, message, Sender));
    }
}
