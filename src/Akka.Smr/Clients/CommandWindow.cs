namespace Akka.Smr.Clients;

/// <summary>
/// Limits a proxy's commands in flight to the work that its group completes in <see cref="MaxWait"/>. A group runs commands in the order
/// of their arrival, so the requests of all other nodes wait for those in flight. The rest of a burst waits in the proxy instead.
/// </summary>
/// <remarks>
/// The latency of a batch has a base, which the network and the storage take, and a wait for the handlers of the commands ahead of it.
/// Only the wait reduces the limit. For a group with fast handlers, however distant, each round trip multiplies it by four.
/// </remarks>
internal sealed class CommandWindow
{
    /// <summary>The limit at the start of a burst, when the cost of its commands is unknown.</summary>
    public const int InitialLimit = 128;

    public const int MinLimit = 16;

    private const int MaxGrowth = 4;

    /// <summary>The time for which a proxy's commands may occupy the group.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan MaxBaseStep = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan UnusedTime = TimeSpan.FromSeconds(1);

    private int _limit = InitialLimit;
    private TimeSpan _usedAt;
    private TimeSpan? _base;

    /// <summary>The latency of the last batch.</summary>
    public TimeSpan Latency { get; private set; }

    /// <summary>Returns the limit. A large one ends with its load, because the next burst may have slower commands.</summary>
    public int LimitAt(TimeSpan now) => now - _usedAt > UnusedTime + Latency ? Math.Min(_limit, InitialLimit) : _limit;

    /// <summary>Records the last reply to a batch.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="latency">The time since the batch was sent.</param>
    /// <param name="inFlight">The commands that were in flight then, including its own.</param>
    public void OnAnswered(TimeSpan now, TimeSpan latency, int inFlight)
    {
        _limit = LimitAt(now);
        Latency = latency;

        // A window that cannot shrink any further shows the base, which rises if the leader moves away or its storage slows down.
        // It rises in steps, so that one pause does not count.
        if (inFlight <= MinLimit || latency < _base)
            _base = latency > _base + MaxBaseStep ? _base + MaxBaseStep : latency;
        var target = (_base ?? TimeSpan.Zero) + MaxWait;
        var fitting = inFlight * target.TotalMilliseconds / Math.Max(1, latency.TotalMilliseconds);
        var next = (int)Math.Clamp(fitting, MinLimit, Math.Max(InitialLimit, MaxGrowth * inFlight));
        _limit = latency > target ? next : Math.Max(_limit, next);
        if (2 * next >= _limit)
            _usedAt = now;
    }

    /// <summary>Records that a command has got no reply at all.</summary>
    public void OnTimedOut() => _limit = MinLimit;
}
