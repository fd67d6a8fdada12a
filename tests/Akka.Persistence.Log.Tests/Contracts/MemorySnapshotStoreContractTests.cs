namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>Runs the applicable contract tests against the in-memory snapshot store.</summary>
public class MemorySnapshotStoreContractTests()
    : SnapshotStoreContract(static _ => Configurations.InMemory, Lacks.Durability | Lacks.LowerBounds);
