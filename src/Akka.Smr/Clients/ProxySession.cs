namespace Akka.Smr.Clients;

/// <summary>
/// The proxy's own session. It assigns sequence numbers and tracks the low-water mark, up to which all commands are settled. Each new
/// command carries that mark to the group. A command that was abandoned with an unknown outcome counts as settled, because no caller waits
/// for its reply. Once the group has the new mark, a late duplicate of that command is rejected as stale and never runs.
/// </summary>
internal sealed class ProxySession(int window)
{
    // Flags for the settled numbers above the low-water mark, indexed by number modulo the window. No two numbers share a slot.
    private readonly bool[] _settled = new bool[window];
    private long _last;
    private int _agreed = int.MaxValue;

    /// <summary>The session's id in the group; zero while no session is open.</summary>
    public long Id { get; private set; }

    /// <inheritdoc cref="Protocol.Messages.Request.SessionRootId" />
    public ulong RootId { get; set; }

    public bool IsOpen => Id != 0;

    /// <summary>Invariant: all numbers up to here are settled, and the next one above is not.</summary>
    public long LowWater { get; private set; }

    /// <summary>True if the window has room for another sequence number.</summary>
    public bool HasRoom => IsOpen && _last - LowWater < Math.Min(window, _agreed);

    /// <summary>Applies the window that the group agreed on. The proxy never uses a window wider than its own setting.</summary>
    public void Limit(int agreed) => _agreed = agreed;

    public void Open(long id)
    {
        Id = id;
        _last = 0;
        LowWater = 0;
        Array.Clear(_settled);
    }

    /// <summary>Drops a session that the group no longer has. The next command opens a new one.</summary>
    public void Abandon() => Id = 0;

    /// <summary>Returns the next sequence number. Requires <see cref="HasRoom"/>.</summary>
    public long Next()
    {
        if (!HasRoom)
            throw new InvalidOperationException("The session's window is full.");
        return ++_last;
    }

    /// <summary>Marks a sequence number of a session as settled: it will not be retried.</summary>
    public void Settle(long sessionId, long sequence)
    {
        if (sessionId != Id || !IsOpen || sequence <= LowWater || sequence > _last)
            return;
        _settled[sequence % window] = true;
        while (LowWater < _last && _settled[(LowWater + 1) % window])
            _settled[++LowWater % window] = false;
    }
}
