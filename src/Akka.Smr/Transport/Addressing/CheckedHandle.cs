using Akka.Remote.Transport;
using Akka.Smr.Transport.ShortPaths;
using Google.Protobuf;

namespace Akka.Smr.Transport.Addressing;

/// <summary>
/// A connection whose first received frame is checked before Akka.Remote sees it. Each side checks, because the other may lack the adapter.
/// The accepting side must not pass a misdirected connection on either: Akka.Remote would close the sender's correct connection for it.
/// The handshakes also negotiate the <see cref="ShortPath"/>, whose frames Akka.Remote does not see.
/// </summary>
internal sealed class CheckedHandle : AssociationHandle, IHandleEventListener
{
    private readonly AssociationHandle _inner;
    private readonly bool _isOutbound;

    // The node that was dialled, or this node for an inbound connection.
    private readonly string _target;
    private readonly Action<string, string> _warn;
    private readonly OpenConnections _connections;
    private readonly ShortPathOffer? _offer;
    private IHandleEventListener? _upstream;
    private volatile OpenConnection? _open;
    private volatile ShortPathLink? _shortPath;
    private volatile bool _hasSentHandshake;
    private volatile bool _isChecked;
    private volatile bool _isRefused;
    private volatile bool _hasEnded;

    private CheckedHandle(
        AssociationHandle inner, bool isOutbound, string target, Action<string, string> warn, OpenConnections connections,
        ShortPathOffer? offer)
        : base(inner.LocalAddress, inner.RemoteAddress)
    {
        (_inner, _isOutbound, _target, _warn) = (inner, isOutbound, target, warn);
        (_connections, _offer) = (connections, offer);
        ReadHandlerSource.Task.Then(listener =>
        {
            _upstream = listener;
            return inner.ReadHandlerSource.TrySetResult(this);
        });
    }

    private UnreadConnections? Unread { get; init; }

    private Action? OnFailure { get; init; }

    /// <summary>Wraps a connection to a node. On a mismatch, <paramref name="warn"/> gets the intended and the reached node.</summary>
    public static CheckedHandle Outbound(
        AssociationHandle inner, string intended, Action<string, string> warn, OpenConnections connections, ShortPathOffer? offer,
        Action onFailure) =>
        new(inner, isOutbound: true, intended, warn, connections, offer) { OnFailure = onFailure };

    /// <summary>Wraps a connection that this node has accepted.</summary>
    public static CheckedHandle Inbound(
        AssociationHandle inner, string own, Action<string, string> warn, OpenConnections connections, ShortPathOffer? offer,
        UnreadConnections unread) =>
        new(inner, isOutbound: false, own, warn, connections, offer) { Unread = unread };

    public override bool Write(ByteString payload)
    {
        if (!_hasSentHandshake)
            return WriteHandshake(payload);
        var isWritten = _inner.Write(payload);
        _shortPath?.OnRemotingWrite(payload, isWritten);
        return isWritten;
    }

    [Obsolete("Use the overload that states a reason.")]
    public override void Disassociate()
    {
        OnEnded();
        _inner.Disassociate();
    }

    public void Notify(IHandleEvent ev)
    {
        if (_isRefused)
            return;
        if (!_isChecked && ev is InboundPayload first)
        {
            _isChecked = true;
            var (intended, reached) =
                _isOutbound ? (_target, Handshakes.OriginOf(first.Payload)) : (Handshakes.IntendedOf(first.Payload), _target);
            if (intended is not null && reached is not null && intended != reached)
            {
                _isRefused = true;
                _warn(intended, reached);
                Close();
                return;
            }

            if (_offer is not null && Handshakes.OffersShortPath(first.Payload)
                && Handshakes.AddressOf(first.Payload, _offer.Scheme) is { } peer)
                _shortPath = new ShortPathLink(_offer, _inner, peer, _isOutbound);
            if (Handshakes.OriginOf(first.Payload) is { } origin)
                OnHandshake(origin, Handshakes.UidOf(first.Payload));
        }
        else if (ev is InboundPayload frame && _open is { } open)
        {
            _connections.OnFrame(open);
            if (_shortPath?.TryReceive(frame.Payload) == true)
                return;
        }
        else if (ev is Disassociated)
        {
            OnEnded();
        }

        _upstream!.Notify(ev);
    }

    // Akka.Remote repeats its handshake until the transport takes it.
    private bool WriteHandshake(ByteString handshake)
    {
        _hasSentHandshake = true;
        var isWritten = _inner.Write(Handshakes.Extend(handshake, _isOutbound ? _target : null, offersShortPath: _offer is not null));
        if (!isWritten)
            _hasSentHandshake = false;
        return isWritten;
    }

    private void OnHandshake(string origin, ulong? uid)
    {
        Unread?.Watch(_upstream!, origin);
        var open = new OpenConnection(origin, uid, _isOutbound, Close);
        _open = open;
        _connections.Add(open);

        // Akka.Remote may have given up the connection on another thread.
        if (_hasEnded)
            _connections.Remove(open);
    }

    // Akka.Remote closes the connection, and tries again after retry-gate-closed-for.
    private void Close() => _upstream!.Notify(new Disassociated(DisassociateInfo.Unknown));

    private void OnEnded()
    {
        _hasEnded = true;
        _shortPath?.End();
        if (_open is { } open)
            _connections.Remove(open);
        else
            OnFailure?.Invoke();
    }
}
