using System.Runtime.InteropServices;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Watchdog;

/// <summary>
/// Measures the time for which a state machine's actor works for the partitions of its state. A measurement ends with the actor's
/// message, so it omits the waits of asynchronous handlers, and messages that serve no single partition, such as those of snapshots.
/// </summary>
[ExtensionApi]
internal sealed class PartitionTimer(Func<TimeSpan> readClock)
{
    private readonly Dictionary<int, long> _recentTicks = [];
    private int? _partition;
    private TimeSpan _since;

    /// <summary>The time for all partitions since the state machine started.</summary>
    public TimeSpan Total { get; private set; }

    /// <summary>Counts the time from now on for a partition; null for none.</summary>
    public void SwitchTo(int? partition)
    {
        if (partition == _partition)
            return;
        var now = readClock();
        if (_partition is { } previous)
        {
            Total += now - _since;
            CollectionsMarshal.GetValueRefOrAddDefault(_recentTicks, previous, out _) += (now - _since).Ticks;
        }

        _partition = partition;
        _since = now;
    }

    /// <summary>Returns the busiest partition's share of the time since the last call, from 0 to 1.</summary>
    public double TakeLargestShare()
    {
        var sum = _recentTicks.Values.Sum();
        var share = sum > 0 ? (double)_recentTicks.Values.Max() / sum : 0;
        _recentTicks.Clear();
        return share;
    }
}
