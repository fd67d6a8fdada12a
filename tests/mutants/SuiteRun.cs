using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Akka.Smr.Mutants;

/// <summary>Runs test suites against a mutant, or against the unmodified code.</summary>
public static partial class SuiteRun
{
    /// <summary>The number of fixed simulation seeds, starting at 1.</summary>
    public const int Seeds = 100;

    private const string Slices = "SliceTests.";

    // Many times the normal duration of a suite, so that even on a busy machine only a mutant that hangs or spins times out.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(20);

    // Seeds run sequentially, so that the first failing seed is always the same. Shrinking the schedule is not needed here.
    // SMR_SPEC leads the copied tests to the repository's checker, and makes them fail if it is missing.
    private static readonly Dictionary<string, string> RegularSeeds = new()
    {
        ["SMR_SHRINK"] = "0",
        ["SMR_SPEC"] = Path.Combine(Program.FindRoot(), "tests", "spec"),
        ["DOTNET_PROCESSOR_COUNT"] = "1",
    };

    private static readonly Dictionary<string, string> WideSeeds = new(RegularSeeds)
    {
        ["SMR_SEEDS"] = Seeds.ToString(System.Globalization.CultureInfo.InvariantCulture),
        ["SMR_SOAK"] = "1",
    };

    /// <summary>Runs the given suites of one test project. If a suite has test names, only the matching tests run.</summary>
    public static IReadOnlyDictionary<Suite, Outcome> Of(
        Workshop workshop, Mutant? mutant, string project, IReadOnlyDictionary<Suite, IReadOnlyCollection<string>> tests, SeedRange seeds)
    {
        ArgumentNullException.ThrowIfNull(workshop);
        ArgumentNullException.ThrowIfNull(tests);
        var results = Path.Combine(workshop.Results, Path.GetRandomFileName());
        var conditions =
            from suite in tests
            from test in suite.Value.DefaultIfEmpty("")
            let parts = new[] { NamePrefixOf(suite.Key, project), test }.Where(static part => part.Length > 0)
            select $"({string.Join('&', parts.Select(static part => $"FullyQualifiedName~{part}"))})";
        var filter = string.Join('|', conditions);
        var environment = seeds == SeedRange.Wide ? WideSeeds : RegularSeeds;
        var run = Command.Run(
            "dotnet",
            [
                "test", workshop.TestsOf(project), "--filter", filter, "--settings", workshop.RunSettings,
                "--logger", "trx;LogFileName=run.trx", "--results-directory", results,
            ],
            Timeout,
            new Dictionary<string, string>(environment) { [MutantSwitch.Variable] = mutant?.Name ?? "" });
        var trx = Path.Combine(results, "run.trx");
        var trouble = run.ExitCode is null ? "too long" : File.Exists(trx) ? "" : "no result";
        return tests.Keys.ToDictionary(
            static suite => suite, suite => trouble.Length > 0 ? Outcome.Nothing(trouble) : Read(suite, project, XDocument.Load(trx)));
    }

    private static string NamePrefixOf(Suite suite, string project) => suite switch
    {
        Suite.Rules => "Raft.Tests.Rules.",
        Suite.Scenarios => "Raft.Tests.Scenarios.",
        Suite.Explorer => project == SuiteProjects.PluginExplorers ? "" : Slices,
        Suite.Spec => "SpecificationTests.Every_trace",
        >= Suite.Plugin => "",
        _ => "RaftSimulationTests.Every_seed",
    };

    private static Outcome Read(Suite suite, string project, XDocument trx)
    {
        XNamespace xml = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";
        var prefix = NamePrefixOf(suite, project);
        var results = trx.Descendants(xml + "UnitTestResult")
            .Where(result => ((string)result.Attribute("testName")!).Contains(prefix, StringComparison.Ordinal))
            .ToArray();
        if (results.Length == 0)
            return Outcome.Nothing("no test");

        var failed = results
            .Where(static result => (string?)result.Attribute("outcome") == "Failed")
            .Select(result =>
                Describe(suite, (string)result.Attribute("testName")!, (string?)result.Descendants(xml + "Message").FirstOrDefault() ?? ""))
            .OfType<Failure>()
            .OrderBy(static failure => failure.Test, StringComparer.Ordinal)
            .ToArray();

        // Only a refusal is a kill by the specification. A run that ends early, or a missing checker, is reported as inconclusive.
        return suite == Suite.Spec && failed.Length == 0 && results.Descendants(xml + "Message").FirstOrDefault() is { } other
            ? Outcome.Nothing(other.Value.Split('\n')[0].Trim())
            : new Outcome(failed);
    }

    private static Failure? Describe(Suite suite, string test, string message)
    {
        var name = test.Split('(')[0].Split('.');
        switch (suite)
        {
            case Suite.Simulation:
                var seed = Seed().Match(message);
                return seed.Success ? new Failure($"seed {seed.Groups[1].Value}", seed.Groups[2].Value) : null;

            case Suite.Spec:
                var refusal = Refusal().Match(message);
                return refusal.Success ? new Failure($"seed {refusal.Groups[1].Value}", refusal.Groups[2].Value) : null;

            // A changed number of states in a slice is not a property violation, so it does not count as a kill.
            case Suite.Explorer when !test.Contains(Slices, StringComparison.Ordinal):
                return message.Contains(" states; it had ", StringComparison.Ordinal) ? null : new Failure(name[^1], "");

            case Suite.Explorer:
                var broken = Property().Match(message);
                return broken.Success ? new Failure(name[^1], broken.Groups[1].Value) : null;

            // Transcripts are arguments of one test.
            case Suite.Scenarios when Quoted().Match(test) is { Success: true } transcript:
                return new Failure(transcript.Groups[1].Value, "");

            // For a rule test, the class name identifies the rule.
            default:
                return new Failure(string.Join('.', name[^Math.Min(2, name.Length)..]), "");
        }
    }

    // Matches a violation that a search reports, or that is thrown while its initial state is set up.
    [GeneratedRegex(@"(?: breaks |SafetyViolationException : )([^:\n]+):")]
    private static partial Regex Property();

    [GeneratedRegex(@"Seed (\d+) failed\. ([\w.]+)")]
    private static partial Regex Seed();

    [GeneratedRegex(@"seed-(\d+)\.ndjson:\d+: refused by ""([^""]+)""")]
    private static partial Regex Refusal();

    [GeneratedRegex("\"([^\"]+)\"")]
    private static partial Regex Quoted();
}
