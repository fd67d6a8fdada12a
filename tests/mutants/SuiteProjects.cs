namespace Akka.Smr.Mutants;

/// <summary>Maps suites to test projects.</summary>
public static class SuiteProjects
{
    /// <summary>Returns the project that contains a suite.</summary>
    public static string Of(Suite suite) => suite switch
    {
        Suite.Rules or Suite.Scenarios => "Akka.Smr.Raft.Tests",
        Suite.Plugin => "Akka.Smr.Tests",
        Suite.Coordination => "Akka.Smr.Coordination.Tests",
        Suite.Aggregates => "Akka.Smr.Aggregates.Tests",
        Suite.Product => "Akka.Smr.Product.Simulation",
        Suite.Byzantine => "Akka.Smr.Byzantine.Tests",
        _ => "Akka.Smr.Simulation",
    };
}
