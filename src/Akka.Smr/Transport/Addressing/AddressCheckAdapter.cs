using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Remote.Sockets.Tls;
using Akka.Remote.Transport;
using Akka.Smr.Transport.ShortPaths;
using RemoteTransport = Akka.Remote.Transport.Transport;

namespace Akka.Smr.Transport.Addressing;

/// <summary>
/// The transport adapter <c>check-address</c>, which closes a connection that has reached another node than the intended one. Akka.Remote
/// does not compare the two. It would keep the connection, drop every message on it, and take the uid of that node for the intended one's.
/// The adapter adds nothing to the scheme of addresses, so nodes with and without it can connect. It also closes
/// <see cref="UnreadConnections"/>, watches the <see cref="OpenConnections"/>, and offers the <see cref="ShortPath"/>.
/// </summary>
internal sealed class AddressCheckAdapter : ITransportAdapterProvider
{
    public RemoteTransport Create(RemoteTransport wrappedTransport, ExtendedActorSystem system)
    {
        // An adapter is the only code that gets the transport before it listens.
        DotNettyPeers.Of(system).Restrict(wrappedTransport);
        return new CheckedTransport(wrappedTransport, system);
    }

    private sealed class CheckedTransport : RemoteTransport
    {
        private const int MaxRememberedWarnings = 256;

        private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

        private readonly RemoteTransport _inner;
        private readonly ConcurrentDictionary<string, TimeSpan> _warnedAt = new(StringComparer.Ordinal);
        private readonly OpenConnections _connections;
        private readonly ShortPathOffer? _offer;

        public CheckedTransport(RemoteTransport inner, ExtendedActorSystem system)
        {
            _inner = inner;
            _connections = new OpenConnections(system, Warn);
            _offer = ShortPathOffer.For(inner, system);
            System = system;
            Config = inner.Config;
        }

        public override string SchemeIdentifier => _inner.SchemeIdentifier;

        public override long MaximumPayloadBytes => _inner.MaximumPayloadBytes;

        public override bool IsResponsibleFor(Address remote) => _inner.IsResponsibleFor(remote);

        public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() => _inner.Listen().Then(bound =>
        {
            var (own, upstream) = (Handshakes.NameOf(bound.Item1), new TaskCompletionSource<IAssociationEventListener>());
            var unread = new UnreadConnections(System);
            upstream.Task.Then(listener => bound.Item2.TrySetResult(
                new Acceptor(listener, handle => CheckedHandle.Inbound(handle, own, WarnOfMismatch, _connections, _offer, unread))));
            return (bound.Item1, upstream);
        });

        public override Task<AssociationHandle> Associate(Address remoteAddress)
        {
            var intended = Handshakes.NameOf(remoteAddress);
            var onFailure = _connections.OnConnecting(intended);
            var attempt = _inner.Associate(remoteAddress);
            attempt.OnFailure(onFailure);
            return attempt.Then<AssociationHandle, AssociationHandle>(
                handle => CheckedHandle.Outbound(handle, intended, WarnOfMismatch, _connections, _offer, onFailure));
        }

        public override Task<bool> Shutdown() => _inner.Shutdown();

        public override Task<bool> ManagementCommand(object message) => _inner.ManagementCommand(message);

        private void WarnOfMismatch(string intended, string reached) => Warn(
            $"Closed a connection that was meant for {intended}, because it has reached {reached}. It is retried, which suffices if a DNS "
            + "record is outdated. Otherwise use the address that the node advertises, or set its public-hostname and public-port.");

        private void Warn(string text)
        {
            var now = System.Scheduler.MonotonicClock;
            if (_warnedAt.TryGetValue(text, out var last) && now - last < WarningInterval)
                return;
            if (_warnedAt.Count >= MaxRememberedWarnings)
                _warnedAt.Clear();
            _warnedAt[text] = now;
            System.Log.Warning("{0}", text);
        }
    }

    private sealed class Acceptor(IAssociationEventListener upstream, Func<AssociationHandle, CheckedHandle> wrap)
        : IAssociationEventListener
    {
        public void Notify(IAssociationEvent ev) =>
            upstream.Notify(ev is InboundAssociation inbound ? new InboundAssociation(wrap(inbound.Association)) : ev);
    }
}
