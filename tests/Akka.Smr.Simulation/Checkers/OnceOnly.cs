using System.Runtime.InteropServices;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>Checks that no session command runs twice (§6.3). It takes effect at one index, the same on every replica.</summary>
internal sealed class OnceOnly
{
    private readonly Dictionary<long, long> _ran = [];

    /// <summary>A replica runs an operation because of the entry at an index.</summary>
    public void OnExecute(int disk, long operation, long index)
    {
        ref var at = ref CollectionsMarshal.GetValueRefOrAddDefault(_ran, operation, out var known);
        if (known && at != index)
            throw new RuleViolationException(
                nameof(OnceOnly), $"disk {disk} runs operation {operation} at {index}, and it ran at {at} already");
        at = index;
    }

    /// <summary>A replica reports an operation as done without running it.</summary>
    public void OnReportedDone(int disk, long operation)
    {
        if (!_ran.ContainsKey(operation))
            throw new RuleViolationException(nameof(OnceOnly), $"disk {disk} says that operation {operation} was done, and it never ran");
    }

    /// <summary>The index at which an operation ran; zero if at none.</summary>
    public long RanAt(long operation) => _ran.GetValueOrDefault(operation);
}
