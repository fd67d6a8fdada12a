using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Remote.Sockets.Tests.Support;

/// <summary>An actor system with remoting on either transport, and an actor that echoes every message.</summary>
internal sealed class Node : IAsyncDisposable
{
    public const string Sockets = "sockets";
    public const string DotNetty = "DotNetty";

    /// <param name="transport"><see cref="Sockets"/> or <see cref="DotNetty"/>.</param>
    /// <param name="settings">The content of the transport's section.</param>
    /// <param name="tls">TLS settings in code.</param>
    public Node(string transport, string settings = "", DotNettySslSetup? tls = null)
    {
        // DotNetty sometimes completes a TLS connection only when the next heartbeat arrives.
        var config = ConfigurationFactory.ParseString($$"""
            akka.actor.provider = remote
            akka.remote { retry-gate-closed-for = 50 ms, transport-failure-detector.heartbeat-interval = 200 ms }
            akka.remote.dot-netty.tcp {
              {{settings}}
              backlog = 128
            }
            """);
        System = Systems.Create(transport == Sockets ? SocketTransport.Selection.WithFallback(config) : config, tls);
        Warnings = Systems.Warnings(System);
        System.ActorOf(Props.Create(() => new Echo()), "echo");
    }

    public ExtendedActorSystem System { get; }

    public Address Address => System.Provider.DefaultAddress;

    public Inbox<string> Warnings { get; }

    /// <summary>The messages that have come back from <see cref="Send"/>.</summary>
    public Inbox<byte[]> Replies { get; } = new();

    private IActorRef Collector => field ??= System.ActorOf(Props.Create(() => new ReplyCollector(Replies)));

    public void Send(Node to, byte[] message) =>
        System.Provider.ResolveActorRef(new RootActorPath(to.Address) / "user" / "echo").Tell(message, Collector);

    public async Task AssertRoundTrip(Node to)
    {
        Send(to, [1, 2, 3]);
        Assert.Equal([1, 2, 3], await Replies.Next());
    }

    public async ValueTask DisposeAsync() => await System.Terminate().WaitAsync(Waiting.Limit);

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message, ActorRefs.NoSender);
    }

    private sealed class ReplyCollector(Inbox<byte[]> replies) : UntypedActor
    {
        protected override void OnReceive(object message) => replies.Add((byte[])message);
    }
}
