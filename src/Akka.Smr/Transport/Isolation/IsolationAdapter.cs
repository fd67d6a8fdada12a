using Akka.Actor;
using Akka.Remote.Transport;
using Akka.Smr.Transport.Addressing;
using RemoteTransport = Akka.Remote.Transport.Transport;

namespace Akka.Smr.Transport.Isolation;

/// <summary>
/// The transport adapter of a node in a <see cref="TestNetwork"/>. Akka.Remote's own adapters for tests change the scheme of all addresses.
/// </summary>
internal sealed class IsolationAdapter : ITransportAdapterProvider
{
    public RemoteTransport Create(RemoteTransport wrappedTransport, ExtendedActorSystem system) =>
        system.Settings.Setup.Get<TestNetwork.NodeSetup>() is { HasValue: true, Value: var setup }
            ? new IsolatingTransport(wrappedTransport, system, setup.Network, setup.Node)
            : wrappedTransport;

    private sealed class IsolatingTransport : RemoteTransport
    {
        private readonly RemoteTransport _inner;
        private readonly TestNetwork _network;
        private readonly string _node;

        public IsolatingTransport(RemoteTransport inner, ExtendedActorSystem system, TestNetwork network, string node)
        {
            _inner = inner;
            _network = network;
            _node = node;
            System = system;
            Config = inner.Config;
        }

        public override string SchemeIdentifier => _inner.SchemeIdentifier;

        public override long MaximumPayloadBytes => _inner.MaximumPayloadBytes;

        public override bool IsResponsibleFor(Address remote) => _inner.IsResponsibleFor(remote);

        public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() => _inner.Listen().Then(bound =>
        {
            _network.OnListening(_node, bound.Item1.Port ?? 0);
            return bound;
        });

        public override Task<AssociationHandle> Associate(Address remoteAddress)
        {
            var port = remoteAddress.Port ?? 0;
            if (_network.IsCut(_node, port))
                return Task.FromException<AssociationHandle>(Refusal(remoteAddress));
            return _inner.Associate(remoteAddress)
                .Then(handle => _network.TryAdd(_node, port, handle) ? handle : throw Refusal(remoteAddress));
        }

        public override Task<bool> Shutdown() => _inner.Shutdown();

        public override Task<bool> ManagementCommand(object message) => _inner.ManagementCommand(message);

        private InvalidAssociationException Refusal(Address remote) => new($"The test has cut the network between {_node} and {remote}.");
    }
}
