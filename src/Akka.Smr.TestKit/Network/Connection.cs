using Akka.Actor;
using Akka.Remote.Transport;
using Akka.Smr.TestKit.Loop;

namespace Akka.Smr.TestKit.Network;

/// <summary>A connection between two processes: two ends, and a pipe in each direction.</summary>
internal sealed class Connection
{
    private readonly TaskCompletionSource<AssociationHandle> _opened = new();

    public Connection(
        EventLoop loop,
        SimulatedNetwork network,
        SimulatedTransport client,
        SimulatedNode server,
        SimulatedEndpoint endpoint,
        Address remote)
    {
        (Loop, Network, Endpoint) = (loop, network, endpoint);
        Number = network.Register(this);
        var (there, back) = (network.Find(client.Process.Node.Name, server.Name), network.Find(server.Name, client.Process.Node.Name));
        Client = new ConnectionEnd(this, new Pipe(this, there), client.Address, remote) { Transport = client };
        Server = new ConnectionEnd(this, new Pipe(this, back), remote, client.Address);
        Client.Out.Destination = Server;
        Server.Out.Destination = Client;
        Client.Out.Push(Segment.Open);
    }

    public EventLoop Loop { get; }

    public SimulatedNetwork Network { get; }

    /// <summary>The endpoint that the client connects to.</summary>
    public SimulatedEndpoint Endpoint { get; }

    public long Number { get; }

    public ConnectionEnd Client { get; }

    public ConnectionEnd Server { get; }

    /// <summary>Completes with the client's end once the server has accepted the connection.</summary>
    public Task<AssociationHandle> Opened => _opened.Task;

    public void Open() => _opened.TrySetResult(Client);

    /// <summary>Fails a connection that was never opened.</summary>
    public void Fail(string cause) => _opened.TrySetException(new InvalidAssociationException($"{Endpoint}: {cause}"));

    /// <summary>Resets the connection from outside. Frames in flight are lost, and both ends are notified.</summary>
    public void Reset(string cause)
    {
        Loop.CountFault("connection reset");
        foreach (var end in (ReadOnlySpan<ConnectionEnd>)[Client, Server])
        {
            end.Out.Break(mayDuplicate: true);
            end.CloseAfter(end.Out.Link.Latency.Sample(end.Out.Link.Random), cause);
        }
    }

    /// <summary>
    /// Handles the death of the process at <paramref name="dead"/> while its machine is up, or the machine's return after a power cut. The
    /// other end receives what had already been transmitted, then a reset.
    /// </summary>
    public void AbandonedBy(ConnectionEnd dead)
    {
        dead.Closed = true;
        dead.Out.Abort();
        dead.Peer.Out.Break(mayDuplicate: false);
        RemoveIfClosed();
    }

    /// <summary>
    /// Handles a power loss of the machine at <paramref name="dead"/>. The other end receives nothing until the machine is back.
    /// </summary>
    public static void SilencedBy(ConnectionEnd dead)
    {
        dead.Closed = true;
        dead.Peer.Out.Stall();
    }

    /// <summary>Unregisters the connection once both ends are closed.</summary>
    public void RemoveIfClosed()
    {
        if (Client.Closed && Server.Closed)
            Network.Unregister(this);
    }
}
