namespace Akka.Smr.Protocol.Compressing;

/// <summary>
/// The state of compression towards one node, until the connection to it ends. Several threads use it without a lock: a lost update causes
/// only one more or one fewer probe or attempt.
/// </summary>
/// <param name="id">The id of this link's probes. A reply from before a disconnect has the id of an earlier link.</param>
internal sealed class CompressionLink(long id)
{
    /// <summary>The most messages that are skipped between two attempts.</summary>
    public const int MaxBackoff = 64;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(5);

    private readonly (int Length, int Left)[] _backoffs = new (int, int)[(int)Traffic.Standby + 1];
    private long _nextProbeTicks = long.MinValue;
    private volatile bool _isSupported;

    public long Id => id;

    /// <summary>True if the node has replied to a probe.</summary>
    public bool IsSupported => _isSupported;

    public void Confirm() => _isSupported = true;

    /// <summary>Returns true if the caller should send a probe now.</summary>
    public bool TryStartProbe(TimeSpan now)
    {
        if (now.Ticks < Volatile.Read(ref _nextProbeTicks))
            return false;
        Volatile.Write(ref _nextProbeTicks, (now + ProbeInterval).Ticks);
        return true;
    }

    /// <summary>Returns false if this message is skipped because of earlier failures.</summary>
    public bool TryStartAttempt(Traffic traffic)
    {
        ref var backoff = ref _backoffs[(int)traffic];
        if (backoff.Left <= 0)
            return true;
        backoff.Left--;
        return false;
    }

    /// <summary>Records the outcome of an attempt. Each consecutive failure doubles the number of skipped messages.</summary>
    public void EndAttempt(Traffic traffic, bool hasShrunk)
    {
        ref var backoff = ref _backoffs[(int)traffic];
        var length = hasShrunk ? 0 : Math.Clamp(2 * backoff.Length, 1, MaxBackoff);
        backoff = (length, length);
    }
}
