namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>Runs the contract tests against the embedded journal.</summary>
public class LogJournalContractTests() : JournalContract(Configurations.Log);

/// <summary>Runs the contract tests against the embedded journal in the SQLite format.</summary>
public class SqliteLogJournalContractTests()
    : JournalContract(static folder => $"{Configurations.Log(folder)}\nakka.persistence.log.format = sqlite");
