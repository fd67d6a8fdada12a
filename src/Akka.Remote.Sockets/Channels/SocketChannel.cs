using System.Diagnostics;
using System.Net.Sockets;
using Akka.Dispatch;
using Akka.Remote.Sockets.IO;
using Akka.Remote.Sockets.Loops;

namespace Akka.Remote.Sockets.Channels;

/// <summary>
/// The I/O of one connected socket. It knows neither frames nor TLS. A writer sends on its own thread, which saves a thread wake-up, and
/// never blocks: the event loop sends what the socket did not take. A writer that runs on an event loop sends at the end of the round.
/// </summary>
internal sealed class SocketChannel : ISelectable, IRunnable
{
    // A write belongs to a burst if it follows the previous send within the gap. The first writes of a burst are sent at once, so that a
    // request and its few companions never wait for the loop.
    private const int ImmediateWritesPerBurst = 4;
    private static readonly long BurstGapTicks = Stopwatch.Frequency * 30 / 1_000_000;

    // From this size on, waiting for the end of the round saves nothing.
    private const int MaxDeferredBytes = 64 * 1024;

    private readonly ChannelOptions _options;
    private readonly Action _wakeLoop;
    private IByteReceiver? _receiver;

    // Guards the fields below, and keeps the socket open during a send.
    private readonly Lock _gate = new();
    private readonly ByteQueue _queue = new();
    private State _state;
    private DueTime _deadline;
    private Exception? _failure;
    private long _lastSendEnded;
    private int _burstLength;

    // The timestamp at which the queue last got its first byte, or lost one.
    private long _movedAt;

    // True while the loop is responsible for sending the queue, which is then not empty.
    private bool _loopSends;

    // True while an event loop has this channel among the sends of its round.
    private bool _isDeferred;

    /// <param name="socket">A connected, non-blocking socket. The channel closes it.</param>
    /// <param name="options">The settings.</param>
    /// <param name="deadline">The time at which the channel fails, unless <see cref="SetDeadline"/> changes it.</param>
    /// <param name="wakeLoop">Makes the event loop call <see cref="Prepare"/>.</param>
    public SocketChannel(Socket socket, ChannelOptions options, DueTime deadline, Action wakeLoop) =>
        (Socket, _options, _deadline, _wakeLoop) = (socket, options, deadline, wakeLoop);

    private enum State
    {
        Open,

        /// <summary>A send has failed. Input is still delivered, because the peer's last frame may state why it closed.</summary>
        SendFailed,

        /// <summary>An orderly close sends the rest of the queue. From here on, input is discarded.</summary>
        Flushing,

        /// <summary>Waits for the peer to close. Closing with unread input would reset the connection and lose sent bytes.</summary>
        HalfClosed,

        Closed,
    }

    /// <summary>Raised on the loop's thread when the socket is closed.</summary>
    public event Action? Closed;

    public Socket Socket { get; }

    /// <summary>True if the channel is open and its send queue is below the limit.</summary>
    public bool HasRoom
    {
        get
        {
            lock (_gate)
                return _state == State.Open && (_queue.Length == 0 || _options.HasRoom(_queue.Length, Stopwatch.GetElapsedTime(_movedAt)));
        }
    }

    /// <summary>The number of bytes in the send queue.</summary>
    public int QueuedBytes
    {
        get
        {
            lock (_gate)
                return _queue.Length;
        }
    }

    /// <summary>Sets the consumer of the input. Call it before the channel is added to a loop.</summary>
    public void Attach(IByteReceiver receiver) => _receiver = receiver;

    public void WakeLoop() => _wakeLoop();

    public void SetDeadline(DueTime deadline)
    {
        lock (_gate)
        {
            if (_state == State.Open)
                _deadline = deadline;
        }

        _wakeLoop();
    }

    /// <summary>Queues bytes for the next <see cref="Flush()"/>. They are dropped if the channel is not open.</summary>
    public void Enqueue(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second = default)
    {
        lock (_gate)
        {
            if (_state != State.Open)
                return;
            if (_queue.Length == 0)
                _movedAt = Stopwatch.GetTimestamp();
            _queue.Append(first);
            _queue.Append(second);
        }
    }

    /// <summary>Sends the queue, or leaves it to the loop if the socket is full or writes arrive in a burst.</summary>
    public void Flush() => Flush(isEndOfRound: false);

    /// <summary>Sends what was written during a round of an event loop.</summary>
    public void Run() => Flush(isEndOfRound: true);

    void IThreadPoolWorkItem.Execute() => Run();

    /// <summary>Sends the queue and then closes the connection in order, within the close timeout. Any thread may call it.</summary>
    /// <param name="cause">The failure to report to the receiver, if any.</param>
    public void Close(Exception? cause = null)
    {
        lock (_gate)
        {
            if (_state >= State.Flushing)
                return;
            (_state, _deadline, _loopSends) = (State.Flushing, DueTime.After(_options.CloseTimeout), _queue.Length > 0);
            _failure ??= cause;
        }

        _wakeLoop();
    }

    public void Stop() => Close();

    public Interest Prepare()
    {
        Exception? cause = null;
        lock (_gate)
        {
            if (_state == State.Closed)
                return Interest.Closed;
            if (_deadline.HasPassed)
                cause = _state == State.Open ? new TimeoutException("The connection was not ready within connection-timeout.") : null;
            else if (_state != State.Flushing || _loopSends || TryHalfClose())
                return new Interest(_state >= State.Flushing || _receiver!.WantsBytes, _loopSends, _deadline);
        }

        CloseSocket(cause);
        return Interest.Closed;
    }

    public void OnReadable(Span<byte> buffer)
    {
        // Only the loop's thread sets Closed. A stale Open delivers one more read, which the receiver must tolerate anyway.
        if (_state == State.Closed)
            return;
        var count = Socket.Receive(buffer, SocketFlags.None, out var error);
        if (error == SocketError.WouldBlock)
            return;
        if (error != SocketError.Success)
            CloseSocket(new SocketException((int)error));
        else if (count == 0)
            CloseSocket(null);
        else if (_state < State.Flushing)
            _receiver!.OnBytes(buffer[..count]);
    }

    public void OnWritable()
    {
        lock (_gate)
        {
            if (_queue.Length > 0)
                Send();
            _loopSends = _queue.Length > 0;
        }
    }

    public void OnFailure(Exception failure) => CloseSocket(failure);

    private void Flush(bool isEndOfRound)
    {
        lock (_gate)
        {
            _isDeferred &= !isEndOfRound;
            if (_loopSends || _queue.Length == 0 || (!isEndOfRound && TryDefer()))
                return;
            if (isEndOfRound || !ContinuesBurst())
                Send();
            _loopSends = _queue.Length > 0;
            if (!_loopSends && _state == State.Open)
                return;
        }

        _wakeLoop();
    }

    private bool TryDefer() => _options.Batches && _queue.Length < MaxDeferredBytes
        && (_isDeferred || (_isDeferred = EventLoop.Current?.Queue.TryAdd(LoopStage.Sends, new LoopTask(this, Policy: null)) == true));

    private bool ContinuesBurst()
    {
        var follows = _options.Batches && Stopwatch.GetTimestamp() - _lastSendEnded < BurstGapTicks;
        _burstLength = follows ? Math.Min(_burstLength + 1, ImmediateWritesPerBurst) : 0;
        return _burstLength == ImmediateWritesPerBurst;
    }

    private void Send()
    {
        var count = Socket.Send(_queue.Bytes, SocketFlags.None, out var error);
        _lastSendEnded = Stopwatch.GetTimestamp();
        if (error == SocketError.Success)
        {
            _queue.Remove(count);
            _movedAt = _lastSendEnded;
        }
        else if (error != SocketError.WouldBlock)
        {
            _queue.Clear();
            _failure ??= new SocketException((int)error);
            if (_state == State.Open)
                (_state, _deadline) = (State.SendFailed, DueTime.After(_options.CloseTimeout));
        }
    }

    private bool TryHalfClose()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Send);
            _state = State.HalfClosed;
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private void CloseSocket(Exception? cause)
    {
        lock (_gate)
        {
            if (_state == State.Closed)
                return;
            (_state, _loopSends, cause) = (State.Closed, false, _failure ?? cause);
            _queue.Clear();
            Socket.Dispose();
        }

        Closed?.Invoke();
        _receiver!.OnClosed(cause);
    }
}
