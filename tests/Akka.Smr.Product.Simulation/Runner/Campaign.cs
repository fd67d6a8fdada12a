using System.Collections.Concurrent;
using Akka.Smr.Product.Simulation.Plans;
using Akka.Smr.Product.Simulation.Workloads;

namespace Akka.Smr.Product.Simulation.Runner;

/// <summary>Runs plans on all processors, and sums up their results.</summary>
internal sealed class Campaign
{
    private readonly ConcurrentQueue<RunResult> _results = new();

    public static List<(string Workload, string Action)> AllPairs =>
    [
        .. from workload in WorkloadCatalog.All
           from kind in ActionCatalog.All
           where kind.Class != ActionClass.Destruction
           select (workload.Name, kind.Name),
    ];

    public List<RunResult> Failures => [.. _results.Where(static result => result.Failure is not null).OrderBy(result => result.Plan.Seed)];

    public List<(string Workload, string Action)> MissingPairs => [.. AllPairs.Except(_results.SelectMany(static result => result.Pairs))];

    public string Outcomes => string.Join("; ", _results.SelectMany(static result => result.Counts)
        .GroupBy(static count => count.Key, static (name, counts) => $"{name} {counts.Sum(static count => count.Value)}")
        .Order(StringComparer.Ordinal));

    /// <summary>Takes each plan only when a processor is free, so the sequence can depend on the time and on earlier failures.</summary>
    public void Run(IEnumerable<Plan> plans, Func<Plan, RunResult> run) => Parallel.ForEach(
        Partitioner.Create(plans, EnumerablePartitionerOptions.NoBuffering),
        new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount },
        plan => _results.Enqueue(run(plan)));

    public override string ToString() => string.Join('\n', Failures
        .GroupBy(static result => result.Failure!.Check, static result => result.Plan.Seed)
        .Select(static kind => $"{kind.Key}: seeds {string.Join(' ', kind)}")
        .Append($"{_results.Count} plans, {Failures.Count} failed, {AllPairs.Count - MissingPairs.Count} of {AllPairs.Count} pairs, "
            + $"{_results.Sum(static result => result.VirtualTime.TotalSeconds):f0} s of virtual time, "
            + $"{_results.Sum(static result => result.Steps)} steps"));
}
