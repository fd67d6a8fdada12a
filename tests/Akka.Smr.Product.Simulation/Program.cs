using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Product.Simulation.Plans;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation;

/// <summary>Runs the simulation without a test host.</summary>
internal static class Program
{
    private const string Usage = """
        --from N          The first seed; 1 by default
        --seeds N         The number of seeds; 20 by default, and unlimited with --minutes or --soak
        --minutes M       Starts no seed after this time
        --soak M          The same, and fails if a workload and an action have never overlapped
        --stop            Starts no seed after a failure
        --follow A,B      Draws plans whose members follow the cluster, on "folders", "slots" and slots with a "failover" in turn
        --workloads A,B   Runs these workloads, or "none"
        --actions A,B     Draws only these actions, or "none"
        --plan PLAN       Repeats one plan and prints its steps and warnings; several plans are separated by spaces
        --trace FILE      With one plan, writes every message, timer and disk operation to a file
        --shrink          Shrinks each failing plan
        --logs FOLDER     Writes the steps and warnings of each failing plan to a file
        --outcomes        Prints how often each counted outcome has occurred
        """;

    private static int Main(string[] arguments)
    {
        try
        {
            return arguments is ["--help"] ? throw new FormatException("Options:") : Run(Parse(arguments));
        }
        catch (Exception thrown) when (thrown.GetBaseException() is FormatException wrong)
        {
            Console.Error.WriteLine($"{wrong.Message}\n{Usage}");
            return 2;
        }
    }

    private static Dictionary<string, string> Parse(string[] arguments)
    {
        Dictionary<string, string> options = [];
        for (var rest = new Queue<string>(arguments); rest.TryDequeue(out var name);)
        {
            if (!Usage.Split('\n').Any(line => line.Split(' ')[0] == name))
                throw new FormatException($"There is no option '{name}'.");
            options[name] = name is "--stop" or "--shrink" or "--outcomes" ? ""
                : rest.TryDequeue(out var value) ? value : throw new FormatException($"The option {name} needs a value.");
        }

        return options;
    }

    private static int Run(Dictionary<string, string> options)
    {
        var (campaign, clock, minutes) = (new Campaign(), Stopwatch.StartNew(), Number("--soak") ?? Number("--minutes"));
        var actions = Names("--actions")?.ConvertAll(static name => ActionCatalog.Find(name).Name);
        var plans = options.TryGetValue("--plan", out var given)
            ? given.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Plan.Parse)
            : Enumerable.Range(0, (int)(Number("--seeds") ?? (minutes is null ? 20 : int.MaxValue)))
                .Select(offset => (ulong)(Number("--from") ?? 1) + (ulong)offset)
                .Select(seed => Names("--follow") is [_, ..] storages ? ClusterPlanDrawer.Draw(seed, storages) : Plan.Draw(seed, actions))
                .Select(plan => plan with { Workloads = Names("--workloads") ?? plan.Workloads });
        campaign.Run(
            plans.TakeWhile(_ => !(clock.Elapsed.TotalMinutes > minutes || (options.ContainsKey("--stop") && campaign.Failures.Count > 0))),
            plan => Run(plan, options, isVerbose: given?.Contains(' ', StringComparison.Ordinal) == false));
        if (options.ContainsKey("--outcomes"))
            Console.WriteLine(campaign.Outcomes);
        Console.WriteLine($"{campaign}, {Environment.CpuUsage.TotalTime.TotalSeconds:f0} s of processor time");
        var missing = options.ContainsKey("--soak") ? campaign.MissingPairs : [];
        if (missing.Count > 0)
            Console.WriteLine($"These pairs have never overlapped: {string.Join(' ', missing)}");
        return campaign.Failures.Count + missing.Count == 0 ? 0 : 1;

        double? Number(string name) => options.TryGetValue(name, out var text) ? double.Parse(text, CultureInfo.InvariantCulture) : null;
        List<string>? Names(string name) => options.GetValueOrDefault(name)?.Split(',').Except(["none"]).ToList();
    }

    private static RunResult Run(Plan plan, Dictionary<string, string> options, bool isVerbose)
    {
        var (lines, folder) = (new List<string>(), options.GetValueOrDefault("--logs"));
        var result = PlanRunner.Run(
            plan,
            folder is not null ? lines.Add : isVerbose ? Console.WriteLine : null,
            isVerbose ? options.GetValueOrDefault("--trace") : null);
        if (result.Failure is not null && folder is not null)
            File.WriteAllLines(Path.Combine(Directory.CreateDirectory(folder).FullName, $"{plan.Seed}.log"), [.. lines, result.ToString()]);
        if (result.Failure is not null && options.ContainsKey("--shrink"))
            result = PlanShrinker.Shrink(result, static smaller => PlanRunner.Run(smaller));
        if (isVerbose)
            Console.WriteLine(result);
        else if (result.Failure is var (check, detail))
            Console.WriteLine($"[{check}] {string.Concat(detail.ReplaceLineEndings(" ").Take(500))} --plan {result.Plan}");
        return result;
    }
}
