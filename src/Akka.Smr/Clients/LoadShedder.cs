namespace Akka.Smr.Clients;

/// <summary>
/// Decides when a proxy refuses commands because its group cannot keep up. A long queue lowers the throughput, since its requests survive
/// garbage collections, and finally makes all commands time out.
/// </summary>
/// <remarks>
/// A long queue alone proves no overload: it also follows a burst or an election. The group must be saturated, which means that it keeps
/// answering while commands wait to be sent. Its rate is then its capacity. Shedding starts if the backlog would take too long at that
/// rate. From then on the queue is kept short, until the excess has ended.
/// </remarks>
internal sealed class LoadShedder
{
    private const int MinQueueLength = 32;
    private const int MinSaturatedSamples = 2;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan HoldTime = TimeSpan.FromSeconds(1);

    private readonly GroupSettings _settings;
    private readonly TimeSpan _maxDelay;
    private (TimeSpan Start, int Served, int Refused) _sample;
    private (TimeSpan Since, int Samples) _saturation;
    private TimeSpan _shedsUntil;

    // In commands per second.
    private double _rate;
    private double _rateAtStart;

    // True if callers offer clearly less than the group has served. Any refusals are then caused by the short queue itself.
    private bool _hasLoadFallen;

    public LoadShedder(GroupSettings settings)
    {
        _settings = settings;
        _maxDelay = settings.MaxQueueDelay > TimeSpan.Zero ? settings.MaxQueueDelay : settings.RequestTimeout;
    }

    /// <summary>The queue's limit while shedding. A slow or distant group gets more time, so that its batches stay large.</summary>
    private double QueueLimit
    {
        get
        {
            var longWait = Math.Min(_maxDelay.TotalSeconds, _settings.RequestTimeout.TotalSeconds / 8);
            var batch = Math.Min(_settings.MaxBatchRequests, _rate * longWait);
            return Math.Max(MinQueueLength, Math.Max(batch, _rate * ShortWait.TotalSeconds));
        }
    }

    /// <summary>Records that the group has answered commands.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="count">The number of commands.</param>
    /// <param name="queueWait">How long the oldest unsent command has waited.</param>
    public void OnServed(TimeSpan now, int count, TimeSpan queueWait)
    {
        _sample.Served += count;
        if (queueWait < ShortWait)
            _saturation = default;
        var elapsed = now - _sample.Start;
        if (elapsed < SampleInterval)
            return;

        // The estimate rises at once and falls slowly, so that neither cold code nor one pause is taken for the capacity.
        var rate = _sample.Served / elapsed.TotalSeconds;
        _rate = Math.Max(rate, _rate + ((rate - _rate) / 4));
        _hasLoadFallen = (_sample.Served + _sample.Refused) / elapsed.TotalSeconds < 0.75 * _rateAtStart;
        _sample = (now, 0, 0);
        if (queueWait >= ShortWait)
            _saturation = (_saturation.Samples == 0 ? now : _saturation.Since, _saturation.Samples + 1);
    }

    /// <summary>Records that a command has timed out, or that the proxy is full. In a saturated group, this starts the shedding.</summary>
    public void OnLimitReached(TimeSpan now)
    {
        if (now >= _shedsUntil && IsSaturated(now))
            (_shedsUntil, _rateAtStart, _hasLoadFallen) = (now + HoldTime, _rate, false);
    }

    /// <summary>Returns false if a new command should be refused, given the numbers of unsent and of sent commands.</summary>
    public bool HasRoom(TimeSpan now, int queued, int inFlight)
    {
        // A group that has stopped answering is unavailable, and its callers must be told that instead.
        if (now - _sample.Start > SampleInterval + _settings.RequestTimeout + _settings.RequestTimeout)
            (_saturation, _shedsUntil) = (default, default);
        else if (queued + inFlight == 0)
            _saturation = default;
        else if (queued + inFlight > _rate * _maxDelay.TotalSeconds)
            OnLimitReached(now);
        return now >= _shedsUntil || queued < QueueLimit;
    }

    public void OnRefused(TimeSpan now)
    {
        _sample.Refused++;
        if (!_hasLoadFallen)
            _shedsUntil = now + HoldTime;
    }

    private bool IsSaturated(TimeSpan now) => _saturation.Samples >= MinSaturatedSamples && now - _saturation.Since >= _maxDelay / 4;
}
