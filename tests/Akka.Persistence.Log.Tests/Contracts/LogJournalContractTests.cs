namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>Runs the contract tests against the embedded journal.</summary>
public class LogJournalContractTests() : JournalContract(Configurations.Log);
