using Akka.Actor;
using Akka.Remote.Transport;
using Akka.Smr.TestKit.Loop;
using Google.Protobuf;

namespace Akka.Smr.TestKit.Network;

/// <summary>One process's end of a connection, as Akka.Remote holds it.</summary>
internal sealed class ConnectionEnd : AssociationHandle
{


    // Events that arrived before a listener was registered.
    private readonly Queue<IHandleEvent> _early = new();
    private IHandleEventListener? _listener;
    private bool _closing;

    public ConnectionEnd(Connection connection, Pipe outgoing, Address local, Address remote)
        : base(local, remote)
    {
        (Connection, Out) = (connection, outgoing);
        ReadHandlerSource.Task.ContinueWith(
            task =>
            {
                _listener = task.Result;
                while (_early.TryDequeue(out var handleEvent))
                    _listener.Notify(handleEvent);
            },
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    public Connection Connection { get; }

    public Pipe Out { get; }

    /// <summary>The transport that owns this end. On the accepting side it is set when the open segment arrives.</summary>
    public SimulatedTransport? Transport { get; set; }

    public Incarnation? Process => Transport?.Process;

    /// <summary>True once this end no longer receives anything.</summary>
    public bool Closed { get; set; }

    public bool IsOpen { get; private set; }

    public ConnectionEnd Peer => Out.Destination;

    public void Open()
    {
        if (Closed || _closing)
            return;
        IsOpen = true;
        if (this == Connection.Client)
            Connection.Open();
        else
            Transport!.Listener!.Notify(new InboundAssociation(this));
    }

    public void Receive(ByteString frame)
    {
        if (!Closed && !_closing)
            Notify(new InboundPayload(frame));
    }

    public override bool Write(ByteString payload)
    {
        // Akka.Remote times its backoff after a refused write by the real clock, so this transport accepts every write.
        if (!Closed && !_closing)
            Out.Push(new Segment(SegmentKind.Frame, payload));
        return true;
    }

    [Obsolete("Akka.Remote calls it by the method that states a reason.")]
    public override void Disassociate() => Close();

    public void Close()
    {
        if (Closed || _closing)
            return;
        _closing = true;

        // As with TCP, closing with bytes unread resets the connection, and the reset may overtake what was sent.
        if (Peer.Out.HasSegmentsInFlight && Out.Link.Random.Chance(0.5))
            Out.Abort();
        else
            Out.Push(Segment.End);
        Peer.Out.Break(mayDuplicate: false);
        CloseAfter(0, "closed here");
    }

    /// <summary>Aborts the connection from this end. The peer is notified if the link still works.</summary>
    public void Abort(string cause)
    {
        if (Closed)
            return;
        Out.Abort();
        Peer.Out.Break(mayDuplicate: false);
        CloseAfter(0, cause);
    }

    /// <summary>Notifies the listener that the connection is closed, once and asynchronously.</summary>
    public void CloseAfter(long delay, string cause)
    {
        if (Closed)
            return;
        var loop = Connection.Loop;
        loop.At(loop.Now + delay, new Callback(TraceKind.Close, Process, "close", (ulong)Connection.Number, () => CloseNow(cause)));
    }

    public void CloseNow(string cause)
    {
        if (Closed)
            return;
        Closed = true;
        Connection.RemoveIfClosed();
        if (this == Connection.Client && !_closing)
            Transport!.CloseGate(RemoteAddress);
        if (IsOpen)
            Notify(new Disassociated(DisassociateInfo.Unknown));
        else if (this == Connection.Client)
            Connection.Fail(cause);
    }

    private void Notify(IHandleEvent handleEvent)
    {
        if (_listener is null)
            _early.Enqueue(handleEvent);
        else
            _listener.Notify(handleEvent);
    }
}
