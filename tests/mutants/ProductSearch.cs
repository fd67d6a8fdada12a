using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Smr.Mutants;

/// <summary>Searches for a plan of the product's simulation that fails with a mutant and passes without it.</summary>
internal static partial class ProductSearch
{
    private const string Seeds = "200";
    private const int Variants = 30;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(40);

    /// <summary>
    /// Runs the known plans first. A change of timing can make one miss, so its workloads and actions are then tried under further seeds.
    /// Drawn plans come last.
    /// </summary>
    /// <param name="assembly">The simulation's assembly.</param>
    /// <param name="mutant">The mutant, which names the plans that have killed it before.</param>
    public static Outcome Run(string assembly, Mutant mutant)
    {
        var plans = mutant.TestsIn(Suite.Product);
        foreach (var arguments in plans.Select(static plan => new[] { "--plan", VariantsOf(plan) }).Append(["--seeds", Seeds]))
        {
            var (exitCode, output) = Simulate(assembly, mutant, [.. arguments, "--stop"]);
            if (exitCode == 0)
                continue;
            if (FailedPlan().Match(output) is not { Success: true, Groups: var found })
                return Outcome.Nothing(exitCode is null ? "too long" : "no result");
            return Simulate(assembly, mutant: null, ["--plan", found["plan"].Value]).ExitCode == 0
                ? new Outcome([new Failure(found["plan"].Value, found["check"].Value)])
                : Outcome.Nothing($"{found["plan"].Value} also fails without the mutant");
        }

        return new Outcome([]);
    }

    /// <summary>Returns the plan, followed by those whose seed and whose actions' numbers are greater by 1, by 2 and so on.</summary>
    private static string VariantsOf(string plan) => string.Join(' ', Enumerable.Range(0, Variants).Select(offset =>
        SeedOrNumber().Replace(plan, number => $"{long.Parse(number.Value, CultureInfo.InvariantCulture) + offset}")));

    private static (int? ExitCode, string Output) Simulate(string assembly, Mutant? mutant, string[] arguments) => Command.Run(
        "dotnet",
        [assembly, .. arguments],
        Timeout,
        new Dictionary<string, string> { ["DOTNET_PROCESSOR_COUNT"] = "1", [MutantSwitch.Variable] = mutant?.Name ?? "" });

    [GeneratedRegex(@"(?<=^|:)\d+")]
    private static partial Regex SeedOrNumber();

    [GeneratedRegex(@"^\[(?<check>[^\]\n]+)\].* --plan (?<plan>\S+)", RegexOptions.Multiline)]
    private static partial Regex FailedPlan();
}
