using Akka.Remote.Transport;
using Google.Protobuf;

namespace Akka.Smr.Transport.Addressing;

/// <summary>
/// A connection whose first received frame is checked before Akka.Remote sees it. Each side checks, because the other may lack the adapter.
/// The accepting side must not pass a misdirected connection on either: Akka.Remote would close the sender's correct connection for it.
/// </summary>
internal sealed class CheckedHandle : AssociationHandle, IHandleEventListener
{
    private readonly AssociationHandle _inner;
    private readonly bool _isOutbound;

    // The node that was dialled, or this node for an inbound connection.
    private readonly string _target;
    private readonly Action<string, string> _warn;
    private readonly OpenConnections _connections;
    private IHandleEventListener? _upstream;
    private volatile OpenConnection? _open;
    private volatile bool _mustNameTarget;
    private volatile bool _isChecked;
    private volatile bool _isRefused;
    private volatile bool _hasEnded;

    private CheckedHandle(AssociationHandle inner, bool isOutbound, string target, Action<string, string> warn, OpenConnections connections)
        : base(inner.LocalAddress, inner.RemoteAddress)
    {
        (_inner, _isOutbound, _mustNameTarget, _target, _warn) = (inner, isOutbound, isOutbound, target, warn);
        _connections = connections;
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
        AssociationHandle inner, string intended, Action<string, string> warn, OpenConnections connections, Action onFailure) =>
        new(inner, isOutbound: true, intended, warn, connections) { OnFailure = onFailure };

    /// <summary>Wraps a connection that this node has accepted.</summary>
    public static CheckedHandle Inbound(
        AssociationHandle inner, string own, Action<string, string> warn, OpenConnections connections, UnreadConnections unread) =>
        new(inner, isOutbound: false, own, warn, connections) { Unread = unread };

    public override bool Write(ByteString payload)
    {
        if (!_mustNameTarget)
            return _inner.Write(payload);

        // Akka.Remote repeats its handshake until the transport takes it.
        _mustNameTarget = false;
        var isWritten = _inner.Write(Handshakes.WithIntended(payload, _target));
        if (!isWritten)
            _mustNameTarget = true;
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

            if (Handshakes.OriginOf(first.Payload) is { } origin)
                OnHandshake(origin, Handshakes.UidOf(first.Payload));
        }
        else if (ev is InboundPayload && _open is { } open)
        {
            _connections.OnFrame(open);
        }
        else if (ev is Disassociated)
        {
            OnEnded();
        }

        _upstream!.Notify(ev);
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
        if (_open is { } open)
            _connections.Remove(open);
        else
            OnFailure?.Invoke();
    }
}
