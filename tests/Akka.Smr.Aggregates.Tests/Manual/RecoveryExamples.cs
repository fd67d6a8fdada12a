using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual;

/// <summary>The compiled copies of the examples on the manual's page about recovery.</summary>
public sealed class RecoveryExamples
{
    [Fact]
    public void The_manual_shows_the_code_that_is_compiled()
    {
        var code = File.ReadAllText(ThisFile()).Replace("\n        ", "\n", StringComparison.Ordinal);
        var root = Path.Combine(Path.GetDirectoryName(ThisFile())!, "..", "..", "..");
        var page = File.ReadAllText(Path.Combine(root, "docs", "operations", "recovery.md"));
        var examples = page.Split("```csharp").Skip(1)
            .Select(static rest => rest[..rest.IndexOf("```", StringComparison.Ordinal)]).ToList();
        Assert.Equal(2, examples.Count);
        Assert.All(examples, example => Assert.Contains(example, code, StringComparison.Ordinal));
    }

    internal static async Task RecoverGroup(SmrClient client)
    {
        var plan = await client.InspectSurvivors();
        foreach (var warning in plan.Warnings)
            Console.WriteLine(warning);

        var report = await client.Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true });
        Console.WriteLine($"Recovered up to index {report.RecoveredIndex} of term {report.RecoveredTerm}.");
        await client.ResumeAfterRestore();
    }

    internal static async Task RecoverRegion(RegionClient region)
    {
        var plan = await region.InspectSurvivors();
        var report = await region.Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true });
        foreach (var shard in report.Shards)
            Console.WriteLine($"Shard {shard.Shard}: {shard.Outcome}, index {shard.RecoveredIndex}");
        foreach (var slice in report.SlicesInDoubt)
            Console.WriteLine($"Slice {slice.Slice}, now in shard {slice.Shard}: {slice.Doubt}");
        await region.ResumeAfterRestore();
    }

    private static string ThisFile([CallerFilePath] string file = "") => file;
}
