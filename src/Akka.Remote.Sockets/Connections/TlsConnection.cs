using System.Buffers;
using System.Net.Security;
using Akka.Actor;
using Akka.Event;
using Akka.Remote.Sockets.Channels;
using Akka.Remote.Sockets.Framing;
using Akka.Remote.Sockets.Tls;

namespace Akka.Remote.Sockets.Connections;

/// <summary>
/// A connection with TLS between the frames and the channel. The handshake runs on the .NET thread pool, because validating a certificate
/// may block. Afterwards writers encrypt on their own threads, and the event loop decrypts.
/// </summary>
#pragma warning disable CA1001 // The failed handshake or the end of ReadUntilClosed disposes the streams.
internal sealed class TlsConnection : Connection
#pragma warning restore CA1001
{
    private const int RecordBytes = 16 * 1024;

    private readonly ChannelStream _encrypted;
    private readonly SslStream _tls;

    // True when the listener is set; false if the channel is closed first.
    private readonly TaskCompletionSource<bool> _mayRead = new();
    private volatile Exception? _closeCause;

    public TlsConnection(SocketChannel channel, Address local, Address remote, FrameFormat format, ILoggingAdapter log)
        : base(channel, local, remote, format, log)
    {
        _encrypted = new ChannelStream(channel);
        _tls = new SslStream(_encrypted);
    }

    /// <summary>True once the peer has sent a byte. A probe that only connects sends none.</summary>
    public bool HasReceivedBytes => _encrypted.HasReceivedBytes;

    public override bool WantsBytes => _encrypted.IsReadPending;

    /// <summary>Runs the handshake. If it fails, the connection is closed and the task has the cause.</summary>
    public async Task Authenticate(Func<SslStream, Task> handshake)
    {
        try
        {
            await handshake(_tls).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // An orderly close, so that the peer gets the alert.
            Channel.Close();
            _tls.Dispose();
            if (failure is IOException && _closeCause is { } cause)
                throw new IOException(cause.Message, cause);
            throw;
        }

        _encrypted.CompletesReadsInline = true;
        _ = ReadUntilClosed();
    }

    public override void OnBytes(ReadOnlySpan<byte> bytes) => _encrypted.Supply(bytes);

    public override void OnClosed(Exception? cause)
    {
        _closeCause = cause;
        _encrypted.SupplyEnd();
        _mayRead.TrySetResult(false);
        base.OnClosed(cause);
    }

    protected override void OnListenerSet() => _mayRead.TrySetResult(true);

    protected override bool TryEnqueue(ReadOnlySpan<byte> payload)
    {
        // Header and payload share a record, which saves an encryption and the overhead of a record.
        var first = Math.Min(payload.Length, RecordBytes - FrameFormat.HeaderBytes);
        var record = ArrayPool<byte>.Shared.Rent(FrameFormat.HeaderBytes + first);
        try
        {
            Format.WriteHeader(record, payload.Length);
            payload[..first].CopyTo(record.AsSpan(FrameFormat.HeaderBytes));
            _tls.Write(record, 0, FrameFormat.HeaderBytes + first);
            if (first < payload.Length)
                _tls.Write(payload[first..]);
            return true;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The stream has failed or is disposed. Its exceptions differ between operating systems.
            Channel.Close(failure);
            return false;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(record);
        }
    }

    private async Task ReadUntilClosed()
    {
        try
        {
            if (await _mayRead.Task.ConfigureAwait(false))
            {
                var buffer = new byte[RecordBytes];
                while (await _tls.ReadAsync(buffer).ConfigureAwait(false) is var count and > 0)
                    Decode(buffer.AsSpan(0, count));
            }

            Channel.Close();
        }
        catch (Exception failure)
        {
            Channel.Close(failure);
        }
        finally
        {
            _tls.Dispose();
        }
    }
}
