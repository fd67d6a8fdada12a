using System.Buffers.Binary;
using System.Threading.Channels;
using System.Threading.RateLimiting;
using Akka.Smr.Topics.Kafka.Settings;
using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Connections;

/// <summary>Reads a connection's requests ahead of their execution, within the connection's and the listener's memory limits.</summary>
internal sealed class RequestQueue(KafkaSettings settings, ConcurrencyLimiter listenerMemory) : IDisposable
{
    public const int MaxRequests = 64;

    /// <summary>Only their number limits the requests up to this size. It is also the maximum before authentication.</summary>
    public const int SmallBytes = 16 << 10;

    /// <summary>The time for a client to finish sending a large request, to read a response, or to authenticate.</summary>
    public static readonly TimeSpan TransferTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrencyLimiter _ownMemory = Budget(2 * (settings.MaxMessageBytes + SmallBytes));
    private readonly Channel<ReceivedRequest> _requests = Channel.CreateBounded<ReceivedRequest>(MaxRequests);

    /// <summary>The requests in order. After the last one, waiting throws the reason why reading has ended.</summary>
    public ChannelReader<ReceivedRequest> Requests => _requests.Reader;

    public static ConcurrencyLimiter Budget(int bytes) => new(new() { PermitLimit = bytes, QueueLimit = int.MaxValue });

    /// <summary>Reads until the stream ends or is invalid. Does not throw.</summary>
    public async Task Fill(Stream stream, Func<bool> isAuthenticated, CancellationToken closing)
    {
        var prefix = new byte[sizeof(int)];
        try
        {
            while (await _requests.Writer.WaitToWriteAsync(closing).ConfigureAwait(false))
            {
                await stream.ReadExactlyAsync(prefix, closing).ConfigureAwait(false);
                var size = SizeOf(prefix, isAuthenticated());
                var start = new byte[Math.Min(size, SmallBytes)];
                await stream.ReadExactlyAsync(start, closing).ConfigureAwait(false);
                var request = size <= SmallBytes ? new(start) : await ReadRest(stream, start, size, closing).ConfigureAwait(false);
                _requests.Writer.TryWrite(request);
            }
        }
        catch (Exception failure)
        {
            _requests.Writer.Complete(failure);
        }
    }

    /// <summary>Releases the memory of unserved requests. <see cref="Fill"/> must have ended.</summary>
    public void Dispose()
    {
        while (Requests.TryRead(out var request))
            request.Dispose();
        _ownMemory.Dispose();
    }

    private int SizeOf(byte[] prefix, bool isAuthenticated)
    {
        var (size, limit) = (BinaryPrimitives.ReadUInt32BigEndian(prefix), isAuthenticated ? settings.MaxRequestBytes : SmallBytes);
        if (size <= limit)
            return (int)size;
        var remedy = prefix is [0x16, 0x03, ..] ? $"The client seems to use TLS, but {KafkaSettings.Path}.tls.certificate is empty."
            : isAuthenticated ? $"Send less at once, or raise {KafkaSettings.Path}.max-request-bytes."
            : "Authenticate first.";
        throw new InvalidDataException($"A request declares {size} bytes, but the limit is {limit}. {remedy}");
    }

    // The whole size is reserved at once. Requests that each held a part of the budget could wait for each other forever.
    private async Task<ReceivedRequest> ReadRest(Stream stream, byte[] start, int size, CancellationToken closing)
    {
        // Clients by default send requests of about one full batch. Those do not wait for memory that other clients can hold.
        var ordinary = settings.MaxMessageBytes + SmallBytes;
        var own = await _ownMemory.AcquireAsync(Math.Min(size, 2 * ordinary), closing).ConfigureAwait(false);
        var shared = size > ordinary ? await listenerMemory.AcquireAsync(size, closing).ConfigureAwait(false) : null;
        if (shared is { IsAcquired: false })
            throw new InvalidDataException($"Too many requests wait for memory. Raise {KafkaSettings.Path}.max-buffered-bytes.");
        try
        {
            var bytes = GC.AllocateUninitializedArray<byte>(size);
            start.CopyTo(bytes, 0);
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(closing);
            deadline.CancelAfter(TransferTimeout);
            await stream.ReadExactlyAsync(bytes.AsMemory(start.Length), deadline.Token).ConfigureAwait(false);
            return new ReceivedRequest(bytes, own, shared);
        }
        catch
        {
            shared?.Dispose();
            throw;
        }
    }
}

/// <summary>A request without its size prefix. Disposing it returns its size to the memory limits.</summary>
internal readonly record struct ReceivedRequest(byte[] Bytes, RateLimitLease? Own = null, RateLimitLease? Shared = null) : IDisposable
{
    public bool IsProduce => Bytes is [0, (byte)ApiKey.Produce, ..];

    public void Dispose()
    {
        Shared?.Dispose();
        Own?.Dispose();
    }
}
