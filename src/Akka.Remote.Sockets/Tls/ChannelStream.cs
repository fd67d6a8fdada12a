using System.Threading.Tasks.Sources;
using Akka.Remote.Sockets.Channels;
using Akka.Remote.Sockets.IO;

namespace Akka.Remote.Sockets.Tls;

/// <summary>
/// The stream under an <c>SslStream</c>, which lets an event loop drive TLS. Writes go to the channel's queue and never wait. A read waits
/// until the loop supplies bytes. The loop reads the socket only while a read is pending, so at most one of its buffers is held here.
/// </summary>
internal sealed class ChannelStream(SocketChannel channel) : Stream, IValueTaskSource<int>
{
    private readonly Lock _gate = new();
    private readonly ByteQueue _received = new();
    private ManualResetValueTaskSourceCore<int> _read;
    private Memory<byte> _readBuffer;
    private volatile bool _isReadPending;
    private bool _hasEnded;

    /// <summary>If true, the reader continues on the loop's thread. Otherwise it continues on the thread pool.</summary>
    public bool CompletesReadsInline { get; set; }

    public bool HasReceivedBytes { get; private set; }

    public bool IsReadPending => _isReadPending;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public void Supply(ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            HasReceivedBytes = true;
            _received.Append(bytes);
        }

        CompleteRead();
    }

    public void SupplyEnd()
    {
        lock (_gate)
            _hasEnded = true;
        CompleteRead();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        short version;
        lock (_gate)
        {
            if (_received.Length > 0 || _hasEnded)
                return new ValueTask<int>(Take(buffer.Span));
            _read.Reset();
            _read.RunContinuationsAsynchronously = !CompletesReadsInline;
            (version, _readBuffer, _isReadPending) = (_read.Version, buffer, true);
        }

        channel.WakeLoop();
        return new ValueTask<int>(this, version);
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>Only queues the bytes. The connection flushes once for all records of a frame.</summary>
    public override void Write(ReadOnlySpan<byte> buffer) => channel.Enqueue(buffer);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    /// <summary>Sends at once. Only the handshake writes asynchronously.</summary>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        channel.Enqueue(buffer.Span);
        channel.Flush();
        return ValueTask.CompletedTask;
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Flush()
    {
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException("A read must not block.");

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _read.OnCompleted(continuation, state, token, flags);

    private void CompleteRead()
    {
        int count;
        lock (_gate)
        {
            // The reader may already have taken the supplied bytes and started another read. A result of zero would mean the end.
            if (!_isReadPending || (_received.Length == 0 && !_hasEnded))
                return;
            count = Take(_readBuffer.Span);
            (_readBuffer, _isReadPending) = (default, false);
        }

        _read.SetResult(count);
    }

    private int Take(Span<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _received.Length);
        _received.Bytes[..count].CopyTo(buffer);
        _received.Remove(count);
        return count;
    }
}
