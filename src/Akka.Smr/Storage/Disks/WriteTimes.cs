namespace Akka.Smr.Storage.Disks;

/// <summary>
/// Detects a slow disk from the durations of one replica's journal writes. A busy machine delays many writes, but not all. So the fastest
/// write of a minute is compared with another member's average, which also shows what is normal for this load and this kind of storage.
/// </summary>
internal sealed class WriteTimes
{
    private const int MinWrites = 10;
    private const int SlowFactor = 5;
    private static readonly TimeSpan Acceptable = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    // A group that no longer writes cannot show that the disk has recovered.
    private static readonly TimeSpan VerdictLifetime = TimeSpan.FromMinutes(5);

    private TimeSpan _windowStart;
    private TimeSpan _fastest;
    private int _writes;
    private TimeSpan _slowUntil;

    public TimeSpan Average { get; private set; }

    /// <summary>The fastest write of the last window; zero if it was acceptable.</summary>
    public TimeSpan Floor { get; private set; }

    public bool IsSlow(TimeSpan now) => now < _slowUntil;

    /// <summary>Records a write. Returns true if a window without an acceptable write has ended, so that a comparison is due.</summary>
    public bool Record(TimeSpan duration, TimeSpan now)
    {
        Average = Average == TimeSpan.Zero ? duration : new TimeSpan(Average.Ticks + ((duration.Ticks - Average.Ticks) / 16));
        if (duration <= Acceptable && !IsSlow(now))
        {
            (_writes, Floor) = (0, TimeSpan.Zero);
            return false;
        }

        if (_writes++ == 0)
            (_windowStart, _fastest) = (now, duration);
        _fastest = duration < _fastest ? duration : _fastest;
        if (_writes < MinWrites || now - _windowStart < Window)
            return false;

        (_writes, Floor) = (0, _fastest);
        if (Floor <= Acceptable)
            (Floor, _slowUntil) = (TimeSpan.Zero, TimeSpan.Zero);
        return Floor > TimeSpan.Zero;
    }

    /// <summary>Compares the last window with the average of another member.</summary>
    public void Compare(TimeSpan other, TimeSpan now)
    {
        if (other > TimeSpan.Zero && other < Floor / SlowFactor && now - _windowStart < VerdictLifetime)
            _slowUntil = now + VerdictLifetime;
    }
}
