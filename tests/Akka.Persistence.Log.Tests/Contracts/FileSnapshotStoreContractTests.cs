namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>Runs the contract tests against the embedded snapshot store.</summary>
public class FileSnapshotStoreContractTests() : SnapshotStoreContract(Configurations.Log);
