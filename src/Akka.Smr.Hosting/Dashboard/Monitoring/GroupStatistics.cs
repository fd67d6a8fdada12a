namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>What one group does on one node: how long its requests and writes take, and how fast its log grows. Any thread may call.</summary>
internal sealed class GroupStatistics(TimeProvider time)
{
    private const int MostRates = 120;

    private readonly Queue<double> _rates = new(MostRates);
    private (long Index, long At)? _last;

    public DurationWindow Commands { get; } = new(time);

    public DurationWindow Queries { get; } = new(time);

    public DurationWindow Writes { get; } = new(time);

    /// <summary>Called about once a second with what the replica knows to be committed.</summary>
    public void Committed(long index)
    {
        lock (_rates)
        {
            var now = time.GetTimestamp();
            // A replica that begins anew knows of nothing committed at first: what it learns then was not done in this second.
            if (_last is { Index: > 0 } last && index >= last.Index)
            {
                if (_rates.Count == MostRates)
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
