using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Akka.Smr.Mutants;

/// <summary>
/// Builds the mutants in the list, or those named on the command line, and runs the suites against each. <c>--suite name</c>, which may be
/// repeated, selects the suites. The suites must also pass without a mutant; <c>--trust-core</c> skips that check. Fails if a mutant
/// survives, or is not killed by the tests that the list names. With <c>--first-kill</c>, one of those tests is enough, and no other runs.
/// </summary>
internal static class Program
{
    private const string TrustCore = "--trust-core";
    private const string StopAtFirstKill = "--first-kill";

    private static readonly TimeSpan GitTimeout = TimeSpan.FromMinutes(1);

    private static int Main(string[] arguments)
    {
        var root = FindRoot();
        var folder = Path.Combine(root, "tests", "mutants");
        var all = MutantList.Read(File.ReadLines(Path.Combine(folder, MutantList.FileName)));
        if (!TryChoose(all, arguments, out var chosen, out var suites))
            return 2;

        var stopsAtFirstKill = arguments.Contains(StopAtFirstKill);
        var isWholeRun = !stopsAtFirstKill && chosen.Count == all.Count && suites.Count == Enum.GetValues<Suite>().Length;
        var commit = isWholeRun ? DescribeCommit(root) : null;
        Console.WriteLine("Building the tests.");
        var tested = chosen.Where(mutant => suites.Any(mutant.IsTestedBy)).ToList();
        var projects =
            from mutant in tested
            from suite in suites
            where mutant.IsTestedBy(suite)
            select SuiteProjects.Of(suite, mutant);
        using var workshop = new Workshop(root, [.. projects.Distinct()], tested);
        var verdicts = new Verdicts(all, Path.Combine(folder, KillTable.FileName), needsEveryKiller: !stopsAtFirstKill);
        Verdict Test(Mutant mutant) => stopsAtFirstKill ? FirstKill.Find(workshop, mutant, suites) : TestMutant(workshop, mutant, suites);
        if (!TryTestAll(workshop, chosen, suites, trustsCore: arguments.Contains(TrustCore), verdicts, Test))
            return 1;

        if (commit is not null)
            verdicts.RecordCommit(commit);
        Console.WriteLine($"{chosen.Count} mutants, {verdicts.Failures} not killed as expected.");
        return verdicts.Failures == 0 ? 0 : 1;
    }

    /// <summary>
    /// Tests all mutants in parallel, along with the unmodified code. The verdicts are meaningless unless the unmodified code passes.
    /// </summary>
    private static bool TryTestAll(
        Workshop workshop,
        IReadOnlyList<Mutant> chosen,
        IReadOnlyList<Suite> suites,
        bool trustsCore,
        Verdicts verdicts,
        Func<Mutant, Verdict> test)
    {
        var baselinePasses = trustsCore;
        if (trustsCore)
            verdicts.Publish();
        var result = Parallel.ForEach(
            Partitioner.Create(trustsCore ? chosen : chosen.Prepend(null), EnumerablePartitionerOptions.NoBuffering),
            new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount },
            (mutant, loop) =>
            {
                if (mutant is null)
                {
                    baselinePasses = PassesBaseline(workshop, chosen, suites);
                    if (baselinePasses)
                        verdicts.Publish();
                    else
                        loop.Stop();
                    return;
                }

                verdicts.Add(mutant, test(mutant), suites);
            });
        return result.IsCompleted && baselinePasses;
    }

    /// <summary>Describes the commit at the time when the sources are copied, with a suffix if there are uncommitted changes.</summary>
    private static string DescribeCommit(string root)
    {
        var git = Command.Run("git", ["-C", root, "describe", "--always", "--dirty", "--exclude=*"], GitTimeout);
        return git.ExitCode == 0 ? git.Output.Trim() : "(unknown)";
    }

    private static bool TryChoose(
        IReadOnlyList<Mutant> all, string[] arguments, out IReadOnlyList<Mutant> chosen, out IReadOnlyList<Suite> suites)
    {
        var named = new List<Mutant>();
        var selected = new List<Suite>();
        var isValid = true;
        for (var i = 0; i < arguments.Length; i++)
        {
            if (arguments[i] == "--suite" && i + 1 < arguments.Length
                && Enum.TryParse<Suite>(arguments[i + 1], ignoreCase: true, out var suite))
            {
                selected.Add(suite);
                i++;
            }
            else if (all.FirstOrDefault(mutant => mutant.Name == arguments[i]) is { } mutant)
            {
                named.Add(mutant);
            }
            else if (arguments[i] is not (TrustCore or StopAtFirstKill))
            {
                Console.Error.WriteLine(
                    $"{arguments[i]} is neither a mutant, nor {TrustCore}, nor {StopAtFirstKill}, nor --suite "
                    + $"{string.Join('|', Enum.GetNames<Suite>()).ToLowerInvariant()}.");
                isValid = false;
            }
        }

        chosen = named.Count > 0 ? named : all;
        suites = selected.Count > 0 ? selected : Enum.GetValues<Suite>();
        return isValid;
    }

    private static Verdict TestMutant(Workshop workshop, Mutant mutant, IReadOnlyList<Suite> suites)
    {
        var verdict = RunSuites(workshop, mutant, [mutant], suites);
        if (suites.Contains(Suite.Product) && mutant.IsTestedBy(Suite.Product))
            verdict[Suite.Product] = ProductSearch.Run(workshop.TestsOf(SuiteProjects.Of(Suite.Product, mutant)), mutant);
        return verdict;
    }

    /// <summary>Runs the suites without a mutant. A test that already fails cannot detect one.</summary>
    private static bool PassesBaseline(Workshop workshop, IReadOnlyList<Mutant> mutants, IReadOnlyList<Suite> suites)
    {
        var verdict = RunSuites(workshop, active: null, mutants, suites);
        var baselinePasses = true;
        foreach (var suite in suites)
        {
            if (verdict[suite] is null or { Trouble: "", Failed: [] })
                continue;
            baselinePasses = false;
            Console.Error.WriteLine(
                $"{suite} fails without any mutant: {verdict[suite]!.Trouble}{string.Join(", ", verdict[suite]!.Failed)}");
        }

        return baselinePasses;
    }

    /// <summary>
    /// Runs the suites. The explorer and the suites outside the core run only the tests that these mutants name, because running all would
    /// take too long. The core's suites run only for mutants of the core.
    /// </summary>
    private static Verdict RunSuites(Workshop workshop, Mutant? active, IReadOnlyList<Mutant> mutants, IReadOnlyList<Suite> suites)
    {
        var runs =
            from suite in suites.Except([Suite.Product])
            let isByName = suite is Suite.Explorer or >= Suite.Plugin
            from mutant in mutants
            where isByName ? mutant.TestsIn(suite).Count > 0 : mutant.IsOfCore
            group (Suite: suite, Tests: isByName ? mutant.TestsIn(suite) : []) by SuiteProjects.Of(suite, mutant);

        var verdict = new Verdict();
        foreach (var project in runs)
        {
            var tests = project.GroupBy(static run => run.Suite).ToDictionary(
                static suite => suite.Key,
                static IReadOnlyCollection<string> (suite) => [.. suite.SelectMany(static run => run.Tests).Distinct()]);

            // A suite can span two projects, and the second must not hide a failure in the first.
            foreach (var (suite, outcome) in SuiteRun.Of(workshop, active, project.Key, tests, SeedRange.Wide))
            {
                if (verdict[suite] is null or { Trouble: "", Failed: [] })
                    verdict[suite] = outcome;
            }
        }

        return verdict;
    }

    /// <summary>Returns the repository's root.</summary>
    internal static string FindRoot([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "..", ".."));
}
