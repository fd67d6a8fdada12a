using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Akka.Configuration;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>Runs a script under many seeds, one per processor at a time, and reports how to reproduce the first one that fails.</summary>
/// <param name="name">The name of the tested code.</param>
/// <param name="test">The name of the test.</param>
/// <param name="create">Creates the cluster and its script for a seed.</param>
internal sealed class SeedRuns(string name, string test, Func<ulong, NodeParts> create)
{
    private const string SeedVariable = "SMR_SEED";

    private readonly SortedDictionary<string, long> _faults = new(StringComparer.Ordinal);
    private long _answered;

    public static void Check(SimulatedClusterSettings settings, Delegate script)
    {
        ArgumentNullException.ThrowIfNull(script);
        if (settings.Nodes is < 1 or > 9)
            throw new ArgumentException($"A simulated cluster must have 1 to 9 nodes, but Nodes is {settings.Nodes}.");
        if (script.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            throw new ArgumentException(
                "The script of a simulated cluster must not be async: its time is virtual. "
                + "Use cluster.Ask, RunFor and RunUntil, which block until they complete.");
    }

    public SimulatedClusterReport Run(ulong first, int seeds)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(seeds);
        if (Environment.GetEnvironmentVariable(SeedVariable) is { Length: > 0 } wanted)
        {
            first = ulong.TryParse(wanted, CultureInfo.InvariantCulture, out var seed)
                ? seed
                : throw new ArgumentException(
                    $"The environment variable {SeedVariable} is \"{wanted}\", which is not a valid seed. "
                    + $"Set it to a non-negative integer, or unset it.");
            seeds = 1;
        }

        RunAll(first, seeds);
        if (_answered == 0)
        {
            throw new SimulationException(
                $"No call to {name} was answered under any of {seeds} seeds, so the test proves nothing. "
                + $"Call Ask, Send or StartClients in the script, and RunFor after StartClients.");
        }

        return new SimulatedClusterReport(seeds, _answered, _faults);
    }

    /// <summary>Uses dedicated threads, because other tests may be waiting for those of the thread pool.</summary>
    private void RunAll(ulong first, int seeds)
    {
        var (started, failures) = (0, new ConcurrentDictionary<int, ExceptionDispatchInfo>());
        var workers = Enumerable.Range(0, Math.Min(seeds, Environment.ProcessorCount)).Select(_ => new Thread(Run)).ToList();
        workers.ForEach(static worker => worker.Start());
        workers.ForEach(static worker => worker.Join());

        // Seeds start in order and each runs to completion, so the first failing seed is the same regardless of concurrency.
        if (!failures.IsEmpty)
            failures[failures.Keys.Min()].Throw();

        void Run()
        {
            while (failures.IsEmpty && Interlocked.Increment(ref started) is var number && number <= seeds)
            {
                try
                {
                    this.Run(first + (ulong)number - 1);
                }
                catch (Exception failure)
                {
                    failures[number] = ExceptionDispatchInfo.Capture(failure);
                }
            }
        }
    }

    private void Run(ulong seed) => SimulatedWorld.Run(() =>
    {
        // Outside the try block: a construction failure is the same for every seed.
        var parts = create(seed);
        try
        {
            var answered = parts.Run();
            lock (_faults)
            {
                _answered += answered;
                foreach (var (fault, count) in parts.World.Faults)
                    _faults[fault] = _faults.GetValueOrDefault(fault) + count;
            }

            return true;
        }
        catch (Exception failure) when (failure is not ConfigurationException)
        {
            throw new SimulationException(Report(parts, failure), failure) { Trace = parts.World.Trace };
        }
    });

    private string Report(NodeParts parts, Exception failure)
    {
        var filter = test.Length > 0 ? $" --filter FullyQualifiedName~{test}" : "";
        return $"""
            {name} fails under seed {parts.World.Seed}: {failure.Message}{parts.Account}
            To play this seed again: dotnet test -e {SeedVariable}={parts.World.Seed}{filter}
            """;
    }
}
