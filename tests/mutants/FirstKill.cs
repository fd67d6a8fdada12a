namespace Akka.Smr.Mutants;

/// <summary>Runs only the killers that a mutant names, cheapest first, until one of them fails.</summary>
internal static class FirstKill
{
    private static readonly Suite[] ByCost =
    [
        Suite.Rules, Suite.Scenarios, Suite.Replay, Suite.Plugin, Suite.Coordination, Suite.Aggregates, Suite.Byzantine, Suite.Explorer,
        Suite.Simulation, Suite.Spec,
    ];

    /// <summary>Tries the regular seeds before the wide ranges, and the product's simulation last.</summary>
    public static Verdict Find(Workshop workshop, Mutant mutant, IReadOnlyList<Suite> suites)
    {
        var verdict = new Verdict();
        var named = suites.Intersect(mutant.Killers.Select(static killer => killer.Suite)).ToList();
        foreach (var seeds in (SeedRange[])[SeedRange.Regular, SeedRange.Wide])
        {
            foreach (var suite in ByCost.Intersect(named))
            {
                var tests = new Dictionary<Suite, IReadOnlyCollection<string>>
                {
                    // A filter cannot select a transcript, which is an argument of a test.
                    [suite] = suite == Suite.Scenarios ? [] : mutant.TestsIn(suite),
                };
                verdict[suite] = SuiteRun.Of(workshop, mutant, SuiteProjects.Of(suite, mutant), tests, seeds)[suite];
                if (verdict.IsKilled)
                    return verdict;
            }
        }

        if (named.Contains(Suite.Product))
            verdict[Suite.Product] = ProductSearch.Run(workshop.TestsOf(SuiteProjects.Of(Suite.Product, mutant)), mutant);
        return verdict;
    }
}
