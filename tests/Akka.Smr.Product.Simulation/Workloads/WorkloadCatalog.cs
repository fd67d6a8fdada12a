using Akka.Smr.Product.Simulation.Workloads.Groups;
using Akka.Smr.Product.Simulation.Workloads.Journals;
using Akka.Smr.Product.Simulation.Workloads.Ledgers;
using Akka.Smr.Product.Simulation.Workloads.Locks;
using Akka.Smr.Product.Simulation.Workloads.Money;
using Akka.Smr.Product.Simulation.Workloads.Projections;
using Akka.Smr.Product.Simulation.Workloads.Regions;
using Akka.Smr.Product.Simulation.Workloads.Sagas;
using Akka.Smr.Product.Simulation.Workloads.Topics;
using Akka.Smr.Product.Simulation.Workloads.Validators;

namespace Akka.Smr.Product.Simulation.Workloads;

/// <summary>Lists the workloads from which a seed chooses.</summary>
internal static class WorkloadCatalog
{
    /// <summary>The names, which are single words, and the constructors. A workload is created before any node.</summary>
    public static readonly IReadOnlyList<(string Name, Func<IRun, IWorkload> Create)> All =
    [
        ("actor", GroupWorkload.InMemory),
        ("table", GroupWorkload.InTables),
        ("decisions", static run => new DecisionWorkload(run)),
        ("transactions", static run => new TransactionWorkload(run, "orders", "wallets")),
        ("erasure", static run => new ErasureWorkload(run)),
        ("journal", static run => new JournalWorkload(run)),
        ("locks", static run => new LockWorkload(run)),
        ("topics", static run => new TopicWorkload(run)),
        ("ledger", static run => new LedgerWorkload(run)),
        ("projections", static run => new ProjectionWorkload(run)),
        ("exports", static run => new ExportWorkload(run)),
        ("stamps", static run => new StampWorkload(run)),
        ("rebuilds", static run => new RebuildWorkload(run)),
        ("calls", static run => new CallWorkload(run)),
        ("sagas", static run => new SagaWorkload(run)),
        ("purges", static run => new PurgeWorkload(run)),
        (MoneyWorkload.Name, static run => new MoneyWorkload(run)),
    ];

    /// <summary>A workload with nodes and faults of its own. It is paired with no action, so it takes no turn among the others.</summary>
    public static readonly (string Name, Func<IRun, IWorkload> Create) Validators =
        ("validators", static run => new ValidatorWorkload(run));

    /// <summary>A workload that no seed draws. Its binder would keep the others off the fast path of JSON.</summary>
    public static readonly (string Name, Func<IRun, IWorkload> Create) Fares = ("fares", static run => new FareWorkload(run));
}
