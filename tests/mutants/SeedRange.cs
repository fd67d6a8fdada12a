namespace Akka.Smr.Mutants;

/// <summary>The seeds and cases with which the tests run.</summary>
public enum SeedRange
{
    /// <summary>Those of a regular run.</summary>
    Regular,

    /// <summary>Those of a soak run, with <see cref="SuiteRun.Seeds"/> seeds.</summary>
    Wide,
}
