namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>Runs the applicable contract tests against the in-memory journal.</summary>
public class MemoryJournalContractTests()
    : JournalContract(static _ => Configurations.InMemory, Lacks.Durability | Lacks.Serialization | Lacks.WritesAfterDeletion);
