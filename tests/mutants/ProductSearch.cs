using System.Text.RegularExpressions;

namespace Akka.Smr.Mutants;

/// <summary>Searches for a plan of the product's simulation that fails with a mutant and passes without it.</summary>
internal static partial class ProductSearch
{
    private const string Seeds = "200";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(40);

    private static readonly Dictionary<string, string> OneProcessor = new() { ["DOTNET_PROCESSOR_COUNT"] = "1" };

    /// <summary>Runs the known plans first. A change of timing can make them miss, so the search continues with drawn plans.</summary>
    /// <param name="mutated">The simulation's assembly beside the mutant.</param>
    /// <param name="original">The simulation's assembly beside the unmodified code.</param>
    /// <param name="plans">The plans that have killed the mutant before.</param>
    public static Outcome Run(string mutated, string original, IReadOnlyList<string> plans)
    {
        foreach (var arguments in plans.Select(static plan => new[] { "--plan", plan }).Append(["--seeds", Seeds, "--stop"]))
        {
            var (exitCode, output) = Simulate(mutated, arguments);
            if (exitCode == 0)
                continue;
            if (FailedPlan().Match(output) is not { Success: true, Groups: var found })
                return Outcome.Nothing(exitCode is null ? "too long" : "no result");
            return Simulate(original, ["--plan", found["plan"].Value]).ExitCode == 0
                ? new Outcome([new Failure(found["plan"].Value, found["check"].Value)])
                : Outcome.Nothing($"{found["plan"].Value} also fails without the mutant");
        }

        return new Outcome([]);
    }

    private static (int? ExitCode, string Output) Simulate(string assembly, string[] arguments) =>
        Command.Run("dotnet", [assembly, .. arguments], Timeout, OneProcessor);

    // A single plan reports its failure in several lines, and a range of seeds in one.
    [GeneratedRegex(@"^(?:Failed: (?<check>[^.\n]+)\.[\s\S]*?|\[(?<check>[^\]\n]+)\].*) --plan (?<plan>\S+)", RegexOptions.Multiline)]
    private static partial Regex FailedPlan();
}
