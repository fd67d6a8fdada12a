namespace Akka.Smr.Mutants;

/// <summary>Maps suites to test projects.</summary>
public static class SuiteProjects
{
    /// <summary>The project with the explorers of everything outside the core.</summary>
    public const string PluginExplorers = "Akka.Smr.Explorers";

    /// <summary>Returns the project in which a suite tests a mutant. The core and the plugin each have their own explorers.</summary>
    public static string Of(Suite suite, Mutant mutant) => suite switch
    {
        Suite.Explorer when mutant.Project != Mutant.CoreProject => PluginExplorers,
        Suite.Rules or Suite.Scenarios => "Akka.Smr.Raft.Tests",
        Suite.Plugin => "Akka.Smr.Tests",
        Suite.Coordination => "Akka.Smr.Coordination.Tests",
        Suite.Aggregates => "Akka.Smr.Aggregates.Tests",
        Suite.Product => "Akka.Smr.Product.Simulation",
        Suite.Byzantine => "Akka.Smr.Byzantine.Tests",
        Suite.Replay => "Akka.Smr.Replay.Tests",
        _ => "Akka.Smr.Simulation",
    };
}
