namespace Akka.Smr.Persistence.Transfer.Plugin;

/// <summary>Issues the offsets and sums the progress of one call, for the ids that it copies concurrently.</summary>
internal sealed class ImportTally(long lastOffset, Action<JournalTransferProgress> report)
{
    private readonly Lock _lock = new();
    private long _lastOffset = lastOffset;

    public JournalTransferProgress Progress { get; private set; } = new();

    /// <summary>An id whose copy the current step has changed; null if there is none.</summary>
    public string? ChangedId { get; set; }

    public long NextOffset() => Interlocked.Increment(ref _lastOffset);

    public void Begin(JournalTransferStep step)
    {
        ChangedId = null;
        Update(sum => step == JournalTransferStep.VerifyingEvents
            ? sum with { Step = step, VerifiedEvents = 0, VerifiedSnapshots = 0 }
            : sum with { Step = step });
    }

    public void Update(Func<JournalTransferProgress, JournalTransferProgress> change)
    {
        lock (_lock)
        {
            var offset = Interlocked.Read(ref _lastOffset);
            report(Progress = change(Progress) with { Offset = offset, LastOffset = offset });
        }
    }
}
