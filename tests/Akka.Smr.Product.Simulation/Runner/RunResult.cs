using Akka.Smr.Product.Simulation.Plans;

namespace Akka.Smr.Product.Simulation.Runner;

/// <summary>The first check of a run that has failed.</summary>
internal sealed record RunFailure(string Check, string Detail);

/// <summary>The outcome of one plan. It holds no reference to the world.</summary>
internal sealed class RunResult(Plan plan)
{
    public Plan Plan => plan;

    public RunFailure? Failure { get; set; }

    public SortedDictionary<string, string> Choices { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, int> Counts { get; } = [];

    /// <summary>The workloads and actions that have overlapped.</summary>
    public HashSet<(string Workload, string Action)> Pairs { get; } = [];

    public ulong TraceHash { get; set; }

    public long Steps { get; set; }

    public TimeSpan VirtualTime { get; set; }

    public override string ToString() => $"""
        {(Failure is null ? "Passed" : $"Failed: {Failure.Check}. {Failure.Detail}")}
        Trace {TraceHash:x16}, {Steps} steps, {VirtualTime.TotalSeconds:f0} s of virtual time
        Choices: {string.Join("; ", Choices.Select(static choice => $"{choice.Key} = {choice.Value}"))}
        Repeat: dotnet run -c Release --project tests/Akka.Smr.Product.Simulation -- --plan {plan}
        """;
}
