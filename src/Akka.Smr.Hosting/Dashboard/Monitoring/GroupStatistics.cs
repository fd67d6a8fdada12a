namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>The request latencies, journal write latencies and commit rate of one group on one node. Thread-safe.</summary>
internal sealed class GroupStatistics(TimeProvider time)
{
    private const int MaxRates = 120;

    /// <summary>A larger step is the gap that a recovery leaves in the indexes.</summary>
    private const long MaxStep = 1_000_000_000;

    private readonly Queue<double> _rates = new(MaxRates);
    private (long Index, long At)? _last;

    public DurationWindow Commands { get; } = new(time);

    public DurationWindow Queries { get; } = new(time);

    public DurationWindow Writes { get; } = new(time);

    /// <summary>Records the replica's commit index. Called about once a second.</summary>
    public void Committed(long index)
    {
        lock (_rates)
        {
            var now = time.GetTimestamp();
            // A restarted replica first reports a commit index of zero. The jump that follows was not committed in this second.
            if (_last is { Index: > 0 } last && index - last.Index is >= 0 and <= MaxStep)
            {
                if (_rates.Count == MaxRates)
                    _rates.Dequeue();
                _rates.Enqueue(Math.Round((index - last.Index) / Math.Max(0.1, time.GetElapsedTime(last.At, now).TotalSeconds), 1));
            }

            _last = (index, now);
        }
    }

    public TrafficView Read()
    {
        lock (_rates)
            return new TrafficView([.. _rates], Commands.Read(), Queries.Read(), Writes.Read());
    }
}
