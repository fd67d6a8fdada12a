using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Remote.Sockets.Tests.Support;

/// <summary>A listening socket transport without Akka.Remote's protocol on top.</summary>
internal sealed class BareTransport : IAssociationEventListener, IAsyncDisposable
{
    private readonly Inbox<AssociationHandle> _accepted = new();
    private readonly ActorSystem _system;
    private TaskCompletionSource<Link>? _nextLink;

    private BareTransport(string settings, DotNettySslSetup? tls, string closeTimeout)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka.remote.flush-wait-on-shutdown = {{closeTimeout}}
            akka.remote.dot-netty.tcp {
              connection-timeout = 1 d
              {{settings}}
            }
            """);
        _system = Systems.Create(config, tls);
        Warnings = Systems.Warnings(_system);
        Transport = new SocketTransport(_system, _system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"));
    }

    public SocketTransport Transport { get; }

    public Address Address { get; private set; } = Address.AllSystems;

    public Inbox<string> Warnings { get; }

    public bool HasAccepted => !_accepted.IsEmpty;

    /// <summary>Starts a transport. Its timeouts are so long by default that no test passes because one has expired.</summary>
    public static async Task<BareTransport> Start(string settings = "", DotNettySslSetup? tls = null, string closeTimeout = "1 d")
    {
        var bare = new BareTransport(settings, tls, closeTimeout);
        try
        {
            (bare.Address, var listener) = await bare.Transport.Listen();
            listener.SetResult(bare);
            return bare;
        }
        catch
        {
            await bare.DisposeAsync();
            throw;
        }
    }

    public Task<AssociationHandle> Associate(Address to) => Transport.Associate(to).WaitAsync(Waiting.Limit);

    public async Task<Link> Connect(Address to) => new(await Associate(to));

    public Task<AssociationHandle> NextHandle() => _accepted.Next();

    public async Task<Link> Accept() => new(await NextHandle());

    /// <summary>Gives the next connection its listener on the accepting thread, so that a slow test cannot miss the timeout.</summary>
    public Task<Link> AcceptOnArrival() =>
        (_nextLink = new TaskCompletionSource<Link>(TaskCreationOptions.RunContinuationsAsynchronously)).Task.WaitAsync(Waiting.Limit);

    /// <summary>Connects a plain socket to this transport.</summary>
    public async Task<Socket> Dial()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 64 * 1024 };
        await socket.ConnectAsync(IPAddress.Loopback, Address.Port!.Value);
        return socket;
    }

    public void Notify(IAssociationEvent ev)
    {
        var handle = ((InboundAssociation)ev).Association;
        if (Interlocked.Exchange(ref _nextLink, null) is { } next)
            next.SetResult(new Link(handle));
        else
            _accepted.Add(handle);
    }

    public async ValueTask DisposeAsync()
    {
        await Transport.Shutdown().WaitAsync(Waiting.Limit);
        await _system.Terminate();
    }
}
