using System.Net.Sockets;

namespace Akka.Remote.Sockets.IO;

/// <summary>
/// The sockets of one event loop. It waits with <c>Socket.Select</c>, which needs no native code and no thread of the .NET pool. Except for
/// <see cref="TryAdd"/>, <see cref="Stop"/> and <see cref="Interrupt"/>, only the loop's current thread calls it.
/// </summary>
/// <remarks>
/// No socket of the transport may be used with an asynchronous method. On Unix, .NET would register it with its own event thread, which
/// would then wake for every frame.
/// </remarks>
internal sealed class SocketSet : IDisposable
{
    private const int ReadBufferBytes = 256 * 1024;

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    // Guarded by _gate. Nothing is added after _isStopping is set.
    private readonly Lock _gate = new();
    private readonly List<ISelectable> _added = [];
    private bool _isStopping;

    private readonly Dictionary<Socket, ISelectable> _members = [];
    private readonly List<Socket> _readable = [];
    private readonly List<Socket> _writable = [];
    private readonly byte[] _buffer = new byte[ReadBufferBytes];
    private bool _hasStoppedMembers;
    private DueTime _deadline;

    private volatile WakeSignal _signal = new();

    /// <summary>True once the set has been stopped and all its sockets are closed.</summary>
    public bool IsClosed => _hasStoppedMembers && _members.Count == 0;

    /// <summary>Adds a socket, or returns false if the set is stopping. The caller must wake the loop.</summary>
    public bool TryAdd(ISelectable member)
    {
        lock (_gate)
        {
            if (!_isStopping)
                _added.Add(member);
            return !_isStopping;
        }
    }

    /// <summary>Starts to close all sockets in order. The caller must wake the loop.</summary>
    public void Stop()
    {
        lock (_gate)
            _isStopping = true;
    }

    /// <summary>Ends the current or the next <see cref="Wait"/>.</summary>
    public void Interrupt() => _signal.Set();

    /// <summary>Collects the sockets to wait for, and the earliest deadline.</summary>
    public void Prepare()
    {
        Admit();
        _readable.Clear();
        _writable.Clear();
        _readable.Add(_signal.Reader);
        _deadline = DueTime.After(MaxWait);
        foreach (var (socket, member) in _members)
        {
            var interest = member.Prepare();
            if (interest.IsClosed)
                _members.Remove(socket);
            if (interest.Reads)
                _readable.Add(socket);
            if (interest.Writes)
                _writable.Add(socket);
            _deadline = DueTime.Earlier(_deadline, interest.Deadline);
        }
    }

    /// <summary>Finds the prepared sockets that are ready.</summary>
    /// <param name="mayBlock">True to wait for a socket, a deadline or an interrupt.</param>
    public void Wait(bool mayBlock) =>
        Readiness.Select(_readable, _writable.Count > 0 ? _writable : null, null, mayBlock ? _deadline.Remaining : TimeSpan.Zero);

    /// <summary>Reads and writes the sockets that <see cref="Wait"/> has found.</summary>
    public void Dispatch()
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

    public void Dispose() => _signal.Dispose();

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
