using System.Threading.Channels;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Transport;

/// <summary>The connections of one key, and the limits that they share. Thread-safe.</summary>
/// <param name="key">The key.</param>
/// <param name="address">A validator's address; null for a client.</param>
internal sealed class RemotePeer(VerifyingKey key, Uri? address)
{
    /// <summary>The number of clients that can share a key.</summary>
    public const int ClientLinks = 256;

    private const int MaxQueuedBytes = 64 << 20;
    private const int MaxDeliveries = 16;

    // A parsed frame can take many times its size in memory.
    private const int MaxLargeDeliveries = 2;

    // A restarted validator connects before its old connection has timed out.
    private const int ValidatorLinks = 2;

    private readonly Channel<bool> _deliveries = Channel.CreateBounded<bool>(MaxDeliveries);
    private readonly Channel<bool> _largeDeliveries = Channel.CreateBounded<bool>(MaxLargeDeliveries);
    private readonly List<GrpcLink> _accepted = [];
    private readonly Lock _lock = new();
    private GrpcLink? _dialed;
    private bool _isClosed;
    private int _queuedBytes;

    public VerifyingKey Key => key;

    public Uri? Address => address;

    public string? Problem { get; set; }

    public bool IsClosed => _isClosed;

    /// <summary>True if the send queues of all links together have reached their limit.</summary>
    public bool IsCongested => Volatile.Read(ref _queuedBytes) >= MaxQueuedBytes;

    /// <summary>The largest frame that a correct peer sends.</summary>
    public int MaxFrameBytes => address is null ? 2 * Limits.RequestBytes : Limits.FrameBytes;

    public void CountQueued(int bytes) => Interlocked.Add(ref _queuedBytes, bytes);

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

    /// <summary>
    /// Returns the link for an incoming connection; null if the peer has been removed, or is a client with too many. A validator's may
    /// replace its oldest. Clients would evict each other without end.
    /// </summary>
    public GrpcLink? Accept()
    {
        lock (_lock)
        {
            if (_isClosed || _accepted.Count == ClientLinks)
                return null;
            if (address is not null && _accepted.Count == ValidatorLinks)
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
