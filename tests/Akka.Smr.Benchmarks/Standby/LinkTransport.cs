using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Sockets;
using Akka.Remote.Transport;
using Google.Protobuf;
using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>
/// The socket transport, except that it connects to the nodes of the other site through the <see cref="DelayedLink"/>. A node has one
/// address for all peers, so the route has to be chosen when a connection is opened. Connections within a site are not wrapped.
/// </summary>
internal sealed class LinkTransport : Akka.Remote.Transport.Transport
{
    private const string RoutesPath = "akka.benchmark.link-ports";

    private readonly SocketTransport _inner;

    public LinkTransport(ActorSystem system, Config config)
    {
        _inner = new SocketTransport(system, config);
        (System, Config, SchemeIdentifier, MaximumPayloadBytes) = (system, config, _inner.SchemeIdentifier, _inner.MaximumPayloadBytes);
    }

    /// <summary>Returns the settings that select this transport.</summary>
    /// <param name="routes">For each node of the other site, its own port and the link's port for it.</param>
    public static string[] Settings(IEnumerable<(int Node, int Link)> routes) =>
    [
        $"akka.remote.dot-netty.tcp.transport-class = \"{typeof(LinkTransport).AssemblyQualifiedName}\"",
        .. routes.Select(static route => Invariant($"{RoutesPath}.{route.Node} = {route.Link}")),
    ];

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() => _inner.Listen();

    public override bool IsResponsibleFor(Address remote) => _inner.IsResponsibleFor(remote);

    public override async Task<AssociationHandle> Associate(Address remoteAddress) =>
        System.Settings.Config.GetInt(Invariant($"{RoutesPath}.{remoteAddress.Port}"), 0) is > 0 and var port
            ? new Routed(await _inner.Associate(remoteAddress.WithPort(port)), remoteAddress)
            : await _inner.Associate(remoteAddress);

    public override Task<bool> Shutdown() => _inner.Shutdown();

    /// <summary>A connection to the link that reports the address of the node after it.</summary>
    private sealed class Routed : AssociationHandle
    {
        private readonly AssociationHandle _connection;

        public Routed(AssociationHandle connection, Address node)
            : base(connection.LocalAddress, node) => (_connection, ReadHandlerSource) = (connection, connection.ReadHandlerSource);

        public override bool Write(ByteString payload) => _connection.Write(payload);

#pragma warning disable CS0618, CS0672 // The member is obsolete for callers, but every handle must implement it.
        public override void Disassociate() => _connection.Disassociate();
#pragma warning restore CS0618, CS0672
    }
}
