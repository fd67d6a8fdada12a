namespace Akka.Smr.Mutants;

/// <summary>A set of tests that can kill a mutant.</summary>
public enum Suite
{
    /// <summary>The rule tests.</summary>
    Rules,

    /// <summary>The scenario transcripts.</summary>
    Scenarios,

    /// <summary>Exhaustive searches of slices of the model's state space.</summary>
    Explorer,

    /// <summary>The simulation, with fixed seeds.</summary>
    Simulation,

    /// <summary>The specification, on traces of the simulation with its safety monitor off.</summary>
    Spec,

    /// <summary>The tests of the plugin around the core.</summary>
    Plugin,

    /// <summary>The tests of the coordination service.</summary>
    Coordination,

    /// <summary>The tests of aggregates and their regions.</summary>
    Aggregates,

    /// <summary>The simulation of the whole product.</summary>
    Product,

    /// <summary>The tests of Byzantine groups.</summary>
    Byzantine,

    /// <summary>The replay of recorded logs of old feature levels.</summary>
    Replay,
}

/// <summary>A test that is expected to kill a mutant.</summary>
/// <param name="Suite">The suite that contains the test.</param>
/// <param name="Test">
/// Part of the name of a test, transcript or slice. Empty means any test in the suite. For the product's simulation, the plan to try first.
/// </param>
public readonly record struct Killer(Suite Suite, string Test);
