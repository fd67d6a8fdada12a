using System.Threading.Channels;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Transport;

/// <summary>The connections of one key, and the limits that they share. Thread-safe.</summary>
/// <param name="key">The key.</param>
/// <param name="address">A validator's address; null for a client.</param>
internal sealed class RemotePeer(VerifyingKey key, Uri? address)
{
    private const int MaxDeliveries = 16;

    // A parsed frame can take many times its size in memory.
    private const int MaxLargeDeliveries = 2;

    // A restarted validator connects before its old connection has timed out.
    private const int ValidatorLinks = 2;
    private const int ClientLinks = 16;

    private readonly Channel<bool> _deliveries = Channel.CreateBounded<bool>(MaxDeliveries);
    private readonly Channel<bool> _largeDeliveries = Channel.CreateBounded<bool>(MaxLargeDeliveries);
    private readonly List<GrpcLink> _accepted = [];
    private readonly Lock _lock = new();
    private GrpcLink? _dialed;
    private bool _isClosed;

    public VerifyingKey Key => key;

    public Uri? Address => address;

    public string? Problem { get; set; }

    /// <summary>Waits until the receiver has room for a frame of this key. Returns the action that frees the room.</summary>
    public async ValueTask<Action> BeginDelivery(bool isLarge, CancellationToken cancellation)
    {
        var deliveries = isLarge ? _largeDeliveries : _deliveries;
        await deliveries.Writer.WriteAsync(true, cancellation).ConfigureAwait(false);
        return () => deliveries.Reader.TryRead(out _);
    }

    /// <summary>Returns the link for the next outgoing connection, or null if the peer has been removed.</summary>
    public GrpcLink? Dial()
    {
        lock (_lock)
            return _dialed = _isClosed ? null : new GrpcLink(this);
    }

    /// <summary>Returns the link for an incoming connection, which may replace the oldest, or null if the peer has been removed.</summary>
    public GrpcLink? Accept()
    {
        lock (_lock)
        {
            if (_isClosed)
                return null;
            if (_accepted.Count == (address is null ? ClientLinks : ValidatorLinks))
                Remove(_accepted[0]);
            _accepted.Add(new GrpcLink(this));
            return _accepted[^1];
        }
    }

    public void Remove(GrpcLink link)
    {
        link.Close();
        lock (_lock)
            _accepted.Remove(link);
    }

    /// <summary>Two validators dial each other, and either connection suffices.</summary>
    public void Send(Wire.Frame frame)
    {
        lock (_lock)
        {
            if (_accepted.Count == 0)
                _dialed?.Send(frame);
            foreach (var link in _accepted)
                link.Send(frame);
        }
    }

    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            _dialed?.Close();
            _accepted.ForEach(static link => link.Close());
        }
    }
}
