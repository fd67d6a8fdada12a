namespace Akka.Smr.Aggregates.Projections;

/// <summary>The number of events that one transaction may have. One task changes it, and any thread may read it.</summary>
/// <remarks>
/// Events that change the same row share one write, so a projection that is behind gains from a batch of more than
/// <see cref="UsualEvents"/>. The limit doubles while such batches are quick. A failure of the usual size is not always the fault of an
/// event, and a timeout would recur. So it halves the limit, which then grows slowly.
/// </remarks>
/// <param name="duration">The time that a batch above the usual size should take at most.</param>
internal sealed class BatchLimit(TimeSpan duration)
{
    public const int UsualEvents = 1000;
    public const int MaxEvents = 32 * UsualEvents;

    /// <summary>The limit for the serialized events of a batch. The reader collects the next batch meanwhile.</summary>
    public const int MaxBytes = 256 * MaxEvents;

    // A limit that grew further would soon exceed the time of a batch again.
    private static readonly TimeSpan SlowBatch = TimeSpan.FromSeconds(20);

    private volatile int _events = UsualEvents;
    private bool _isOfSubscriber;

    // Below the size of a batch that has failed although its parts have not, for example because a statement had too many arguments.
    private int _ceiling = MaxEvents;

    public int Events => _events;

    /// <summary>A subscriber repeats the outside effects of a batch that fails. So its limit starts low, and follows its pace.</summary>
    public static BatchLimit OfSubscriber() => new(TimeSpan.FromSeconds(10)) { _events = 16, _isOfSubscriber = true };

    /// <summary>Returns the part of <see cref="MaxBytes"/> that an event takes, so that one sum observes both limits.</summary>
    public long WeightOf(long bytes) => Math.Max(bytes, 1 + ((MaxBytes - 1) / Math.Max(_events, UsualEvents)));

    /// <summary>Handles the failure of a batch above the usual size, which may have any cause.</summary>
    public void OnTooLarge(int events)
    {
        _ceiling = Math.Max(UsualEvents, events / 2);
        _events = UsualEvents;
    }

    /// <summary>Handles a failure that an event may have caused. It also explains that of a larger batch.</summary>
    public void OnEventFailed()
    {
        _ceiling = MaxEvents;
        _events = Math.Min(_events, UsualEvents);
    }

    /// <summary>Handles any other failure.</summary>
    public void OnFailed(int events)
    {
        _ceiling = MaxEvents;
        _events = Math.Max(1, events / 2);
    }

    public void OnCommitted(int events, TimeSpan elapsed)
    {
        var isFull = 2 * events > _events;
        if (_events < UsualEvents && !_isOfSubscriber)
        {
            if (isFull && elapsed < SlowBatch)
                _events = Math.Min(UsualEvents, _events + 1 + (_events / 16));
        }
        else if (isFull || elapsed > duration)
        {
            var inTime = events * duration.Ticks / Math.Max(1, elapsed.Ticks);
            var (min, max) = _isOfSubscriber ? (1, UsualEvents) : (UsualEvents, _ceiling);
            _events = (int)Math.Clamp(Math.Min(inTime, 2 * _events), min, max);
        }
    }
}
