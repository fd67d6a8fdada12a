using Xunit;

namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>
/// Runs the contract tests against the SQL journal, to confirm that the contract is Akka's and not specific to this plugin.
/// </summary>
[Trait("Category", "Slow")]
public class SqlJournalContractTests()
    : JournalContract(Configurations.Sqlite, Lacks.Writers | Lacks.HighestAfterLastEvent | Lacks.EmptyWrites);
