using System.Net.Sockets;
using Akka.Event;

namespace Akka.Remote.Sockets.IO;

/// <summary>
/// An event loop on a thread of its own. It waits with <c>Socket.Select</c>, which needs no native code and no thread of the .NET pool.
/// </summary>
/// <remarks>
/// No socket of the transport may be used with an asynchronous method. On Unix, .NET would register it with its own event thread, which
/// would then wake for every frame.
/// </remarks>
#pragma warning disable CA1001 // The loop's thread disposes the signal when it ends.
internal sealed class SelectLoop
#pragma warning restore CA1001
{
    private const int ReadBufferBytes = 256 * 1024;

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log;
    private readonly Thread _thread;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Guarded by _gate. Nothing is added after _isStopping is set.
    private readonly Lock _gate = new();
    private readonly List<ISelectable> _added = [];
    private bool _isStopping;

    // Used only by the loop's thread.
    private readonly Dictionary<Socket, ISelectable> _members = [];
    private readonly List<Socket> _readable = [];
    private readonly List<Socket> _writable = [];
    private readonly byte[] _buffer = new byte[ReadBufferBytes];
    private bool _hasStoppedMembers;

    private volatile WakeSignal _signal = new();

    public SelectLoop(string name, ILoggingAdapter log)
    {
        _log = log;
        _thread = new Thread(Run) { Name = name, IsBackground = true };
        _thread.UnsafeStart();
    }

    /// <summary>Hands a socket over to the loop. Returns false if the loop is stopping.</summary>
    public bool TryAdd(ISelectable member)
    {
        lock (_gate)
        {
            if (_isStopping)
                return false;
            _added.Add(member);
        }

        Wake();
        return true;
    }

    /// <summary>Makes the loop call <see cref="ISelectable.Prepare"/> again. On the loop's own thread that follows anyway.</summary>
    public void Wake()
    {
        if (Thread.CurrentThread != _thread)
            _signal.Set();
    }

    /// <summary>Closes all sockets in order. The task completes when they are closed.</summary>
    public Task Stop()
    {
        lock (_gate)
            _isStopping = true;
        Wake();
        return _ended.Task;
    }

    private void Run()
    {
        while (true)
        {
            try
            {
                Admit();
                var deadline = PrepareMembers();
                if (_hasStoppedMembers && _members.Count == 0)
                    break;
                Wait(deadline);
                Dispatch();
            }
            catch (Exception failure)
            {
                // For example, the operating system is out of memory. An unhandled exception would end the process.
                _log.Error(failure, "The socket transport cannot wait for its sockets, and retries in {0}.", PauseAfterFailure);
                Thread.Sleep(PauseAfterFailure);
            }
        }

        _signal.Dispose();
        _ended.SetResult();
    }

    private void Admit()
    {
        lock (_gate)
        {
            foreach (var member in _added)
                _members.Add(member.Socket, member);
            _added.Clear();
            if (!_isStopping || _hasStoppedMembers)
                return;
        }

        _hasStoppedMembers = true;
        foreach (var member in _members.Values)
            member.Stop();
    }

    /// <summary>Collects the sockets to wait for, and returns the earliest deadline.</summary>
    private DueTime PrepareMembers()
    {
        _readable.Clear();
        _writable.Clear();
        _readable.Add(_signal.Reader);
        var deadline = DueTime.After(MaxWait);
        foreach (var (socket, member) in _members)
        {
            var interest = member.Prepare();
            if (interest.IsClosed)
                _members.Remove(socket);
            if (interest.Reads)
                _readable.Add(socket);
            if (interest.Writes)
                _writable.Add(socket);
            deadline = DueTime.Earlier(deadline, interest.Deadline);
        }

        return deadline;
    }

    private void Wait(DueTime deadline)
    {
        // Work that the loop's own thread has added since Admit has set no signal.
        bool hasWork;
        lock (_gate)
            hasWork = _added.Count > 0 || _isStopping != _hasStoppedMembers;
        Socket.Select(_readable, _writable.Count > 0 ? _writable : null, null, hasWork ? TimeSpan.Zero : deadline.Remaining);
    }

    private void Dispatch()
    {
        foreach (var socket in _writable)
            Call(_members[socket], isReadable: false);
        foreach (var socket in _readable)
        {
            if (_members.TryGetValue(socket, out var member))
            {
                Call(member, isReadable: true);
            }
            else if (_signal is var signal && !signal.TryReset())
            {
                _signal = new WakeSignal();
                signal.Dispose();
            }
        }
    }

    private void Call(ISelectable member, bool isReadable)
    {
        try
        {
            if (isReadable)
                member.OnReadable(_buffer);
            else
                member.OnWritable();
        }
        catch (Exception failure)
        {
            member.OnFailure(failure);
        }
    }
}
