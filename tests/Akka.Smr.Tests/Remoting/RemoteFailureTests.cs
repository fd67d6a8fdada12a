using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Remote.Serialization;
using Akka.Serialization;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Remoting;

/// <summary>Tests the failure that a sender on another node gets, which has not started the plugin.</summary>
public sealed class RemoteFailureTests : RemotingTest
{
    private static readonly string WithoutPackage =
        $"akka.actor.serializers.akka-misc = \"{typeof(SerializerWithoutPackage).AssemblyQualifiedName}\"";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Actor_gets_each_failure_once_as_an_exception_that_its_node_can_load(bool hasPackage)
    {
        var proxy = StartGroup(out _);
        var client = Start(hasPackage ? "" : WithoutPackage);
        var replies = new ConcurrentQueue<object>();
        var sender = Record(client, replies);

        for (var count = 1; count <= 3; count++)
        {
            client.ActorSelection(proxy).Tell(-count, sender);
            await Polling.Until("the failure", () => replies.Count >= count, WaitTimeout);
        }

        client.ActorSelection(proxy).Tell(5, sender);
        await Polling.Until("the reply", () => replies.Contains(5), WaitTimeout);

        Assert.Equal(4, replies.Count);
        Assert.All(replies.Take(3), (reply, at) => AssertFailure(((Status.Failure)reply).Cause, hasPackage, -at - 1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Ask_through_the_tunnel_of_a_receptionist_fails_with_an_exception_that_the_client_can_load(bool hasPackage)
    {
        var proxy = StartGroup(out var server);
        server.ActorOf(Props.Create<Receptionist>(proxy), "receptionist");
        var receptionist = Start(hasPackage ? "" : WithoutPackage).ActorSelection($"{server.Provider.DefaultAddress}/user/receptionist");

        AssertFailure(await Assert.ThrowsAnyAsync<Exception>(() => receptionist.Ask<int>(-1, WaitTimeout)), hasPackage, -1);
    }

    private static void AssertFailure(Exception failure, bool hasPackage, int amount)
    {
        Assert.IsType(hasPackage ? typeof(SmrCommandFailedException) : typeof(InvalidOperationException), failure);
        Assert.StartsWith(hasPackage ? "" : "SmrCommandFailedException: ", failure.Message, StringComparison.Ordinal);
        Assert.Contains($"Cannot add {amount}.", failure.Message, StringComparison.Ordinal);
        Assert.Equal(hasPackage ? SmrFailure.Threw : null, (failure as SmrCommandFailedException)?.Failure);
    }

    private string StartGroup(out ExtendedActorSystem server)
    {
        var port = FreePorts.Take(1)[0];
        server = Start($$"""
            akka.remote.dot-netty.tcp.port = {{port}}
            akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
            akka.smr.group { allow-volatile-journal = on, request-timeout = 50 s, members = ["n1=akka.tcp://shop@127.0.0.1:{{port}}"] }
            """);
        Smr.Get(server).Start("sums", Props.Create<Sum>());
        return $"{server.Provider.DefaultAddress}/system/smr-proxy-sums";
    }

    public sealed class Sum : StateMachineActor
    {
        private int _sum;

        public Sum()
        {
            Command<int>(amount => amount > 0 ? _sum += amount : throw new ArgumentException($"Cannot add {amount}."));
            Snapshot(() => _sum, sum => _sum = sum);
        }
    }

    /// <summary>Fails on the plugin's exceptions, as Akka.Remote's serializer does in a process that lacks their assembly.</summary>
    public sealed class SerializerWithoutPackage(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        private readonly MiscMessageSerializer _inner = new(system);

        public override int Identifier => _inner.Identifier;

        public override string Manifest(object o) => _inner.Manifest(o);

        public override byte[] ToBinary(object obj) => _inner.ToBinary(obj);

        public override object FromBinary(byte[] bytes, string manifest) => bytes.AsSpan().IndexOf("Exception, Akka.Smr"u8) >= 0
            ? throw new SerializationException("Could not load the type.")
            : _inner.FromBinary(bytes, manifest);
    }

    /// <summary>Passes a request on as ClusterClient's receptionist does for an Ask.</summary>
    private sealed class Receptionist(string target) : UntypedActor
    {
        protected override void OnReceive(object message) => Context.ActorSelection(target).Tell(
            message, Context.ActorOf(Props.Create<Tunnel>(Sender), Uri.EscapeDataString(Sender.Path.ToSerializationFormat())));
    }

    private sealed class Tunnel(IActorRef client) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            client.Tell(message, ActorRefs.NoSender);
            Context.Stop(Self);
        }
    }
}
