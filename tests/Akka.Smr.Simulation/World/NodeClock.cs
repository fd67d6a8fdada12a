namespace Akka.Smr.Simulation.World;

/// <summary>
/// A node's monotonic clock. It has its own rate, in parts per million, and an arbitrary origin. Only the simulation knows the true time.
/// </summary>
internal sealed class NodeClock
{
    /// <summary>The rate of an accurate clock.</summary>
    public const long Accurate = 1_000_000;

    /// <summary>The slowest that a clock may be where leases are on.</summary>
    public const long Slowest = 900_000;

    /// <summary>The fastest that a clock may be where leases are on.</summary>
    public const long Fastest = 1_100_000;

    private long _worldBase;
    private long _localBase;

    /// <summary>The rate, in parts per million of true time.</summary>
    public long Rate { get; private set; } = Accurate;

    /// <summary>Sets a new origin when a process starts.</summary>
    public void Restart(long worldNow, long localNow)
    {
        _worldBase = worldNow;
        _localBase = localNow;
    }

    /// <summary>Changes the rate without a jump in the clock's value.</summary>
    public void Drift(long worldNow, long rate)
    {
        _localBase = Local(worldNow);
        _worldBase = worldNow;
        Rate = rate;
    }

    /// <summary>Converts true time to the clock's value.</summary>
    public long Local(long worldNow) => _localBase + Scale(worldNow - _worldBase, Rate, Accurate);

    /// <summary>The earliest world time at which the clock shows at least this.</summary>
    public long World(long local) => local <= _localBase ? _worldBase : _worldBase + Scale(local - _localBase, Accurate, Rate) + 1;

    private static long Scale(long value, long by, long over) => (long)((Int128)value * by / over);
}
