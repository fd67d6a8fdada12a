using System.Threading.Channels;
using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Ledger.Verification;
using Grpc.Core;

namespace Akka.Smr.Byzantine.Transport;

/// <summary>Moves the frames of one gRPC stream. It drops what a slow peer does not take.</summary>
internal sealed class GrpcLink(RemotePeer peer) : ILink
{
    private const int MaxQueuedBytes = 4 * Limits.FrameBytes;
    private const int BytesPerFrame = 256;
    private const int LargeBytes = 16 << 10;

    private readonly Channel<(Wire.Frame Frame, int Size)> _queue = Channel.CreateUnbounded<(Wire.Frame, int)>();
    private readonly Lock _lock = new();
    private readonly List<(Wire.Frame Frame, int Size)> _large = [];

    public VerifyingKey Peer => peer.Key;

    public int QueuedBytes { get; private set; }

    public void Send(Wire.Frame frame)
    {
        var size = frame.CalculateSize() + BytesPerFrame;
        lock (_lock)
        {
            // On a slow link, the repetitions of a block would otherwise fill the queue and displace the votes.
            if (QueuedBytes + size > MaxQueuedBytes || _large.Exists(queued => queued.Size == size && queued.Frame.Equals(frame)))
                return;

            // Slow clients must not silence the others that have their key.
            if ((peer.IsCongested && QueuedBytes + size > LargeBytes) || !_queue.Writer.TryWrite((frame, size)))
                return;
            QueuedBytes += size;
            peer.CountQueued(size);
            if (size >= LargeBytes)
                _large.Add((frame, size));
        }
    }

    /// <summary>Ends <see cref="Run"/>, and frees the queue.</summary>
    public void Close()
    {
        _queue.Writer.TryComplete();
        while (_queue.Reader.TryRead(out var dropped))
            Release(dropped.Size);
    }

    /// <summary>Runs until either side closes the stream or it fails. The action must abort the stream.</summary>
    public async Task Run(IAsyncStreamReader<Wire.Frame> input, IAsyncStreamWriter<Wire.Frame> output, IActorRef receiver, Action abort)
    {
        using var ended = new CancellationTokenSource();
        Task[] tasks = [Read(input, receiver, ended.Token), Write(output), _queue.Reader.Completion];
        var first = await Task.WhenAny(tasks).ConfigureAwait(false);
        Close();
        abort();
        await ended.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
    }

    private async Task Read(IAsyncStreamReader<Wire.Frame> input, IActorRef receiver, CancellationToken ended)
    {
        while (await input.MoveNext(CancellationToken.None).ConfigureAwait(false))
        {
            // Each link holds a frame while it waits, and a client's key has many links.
            if (input.Current.CalculateSize() is var size && size > peer.MaxFrameBytes)
                continue;
            var done = await peer.BeginDelivery(size >= LargeBytes, ended).ConfigureAwait(false);
            receiver.Tell(new ReceivedFrame(this, input.Current, done), ActorRefs.NoSender);
        }
    }

    private async Task Write(IAsyncStreamWriter<Wire.Frame> output)
    {
        var buffered = new WriteOptions(WriteFlags.BufferHint);
        await foreach (var (frame, size) in _queue.Reader.ReadAllAsync().ConfigureAwait(false))
        {
            try
            {
                output.WriteOptions = _queue.Reader.Count % 32 == 0 ? null : buffered;
                await output.WriteAsync(frame).ConfigureAwait(false);
            }
            finally
            {
                Release(size);
            }
        }
    }

    private void Release(int size)
    {
        lock (_lock)
        {
            QueuedBytes -= size;
            peer.CountQueued(-size);
            if (size >= LargeBytes)
                _large.RemoveAt(0);
        }
    }
}
