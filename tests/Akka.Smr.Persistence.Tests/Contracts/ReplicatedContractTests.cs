using Akka.Persistence.Log.Tests.Contracts;
using Akka.Smr.Persistence.Tests.Support;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Contracts;

/// <summary>Runs the contract tests against the replicated journal.</summary>
[Trait("Category", "Slow")]
public sealed class ReplicatedJournalContractTests() : JournalContract(SingleNode.Configuration);

/// <summary>Runs the contract tests against the replicated snapshot store.</summary>
[Trait("Category", "Slow")]
public sealed class ReplicatedSnapshotStoreContractTests() : SnapshotStoreContract(SingleNode.Configuration);
