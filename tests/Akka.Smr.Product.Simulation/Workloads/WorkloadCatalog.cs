namespace Akka.Smr.Product.Simulation.Workloads;

/// <summary>Lists the workloads from which a seed chooses.</summary>
internal static class WorkloadCatalog
{
    /// <summary>The names, which are single words, and the constructors. A workload is created before any node.</summary>
    public static readonly IReadOnlyList<(string Name, Func<IRun, IWorkload> Create)> All = [];
}
