namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// The number of events that one transaction may have. A timeout is not the fault of an event, but it would recur with a batch of the same
/// size. So each such failure halves the limit, and it grows again with each large batch.
/// </summary>
internal sealed class BatchLimit
{
    public int Events { get; private set; } = BatchReader.MaxEvents;

    public void OnFailed(int events) => Events = Math.Max(1, events / 2);

    public void OnCommitted(int events)
    {
        if (2 * events > Events)
            Events = Math.Min(BatchReader.MaxEvents, Events + 1 + (Events / 16));
    }
}
