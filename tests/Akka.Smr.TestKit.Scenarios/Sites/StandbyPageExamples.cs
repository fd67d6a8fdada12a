using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>The compiled copies of the examples on the manual's page about a standby.</summary>
public sealed class StandbyPageExamples
{
    [Fact]
    [Trait("Category", "Quick")]
    public void Manual_shows_the_code_that_is_compiled()
    {
        var code = File.ReadAllText(ThisFile()).Replace("\n        ", "\n", StringComparison.Ordinal);

        Assert.Equal(4, Blocks("csharp").Count);
        Assert.All(Blocks("csharp"), example => Assert.Contains(example, code, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void Settings_in_the_manual_are_valid() =>
        Assert.Equal(3, SmrSettings.Create(ConfigurationFactory.ParseString(Blocks("hocon")[0])).Site.OtherNodes.Count);

    internal static async Task ShowLag(ActorSystem system)
    {
        var status = await Smr.Get(system).Site.Status();
        Console.WriteLine($"{status.Site} is {status.Role}. The standby lags by {status.LagEntries} entries, or {status.Lag}.");
        foreach (var problem in status.Problems)
            Console.WriteLine(problem);
    }

    internal static async Task Promote(ActorSystem system)
    {
        var site = Smr.Get(system).Site;
        var plan = await site.InspectPromotion();
        Console.WriteLine($"Commands after {plan.CutAt} may be lost. {plan.Obstacle}");

        var report = await site.Promote(new PromotionOptions { OtherSiteIsStopped = true });
        foreach (var group in report.Groups)
            Console.WriteLine($"{group.Group} continues after index {group.Index}.");
        await site.Resume();
    }

    internal static async Task FailBack(ActorSystem system)
    {
        await Smr.Get(system).Site.Rejoin(discardLostCommands: true);
        await Smr.Get(system).Site.SwitchOver();
    }

    private static List<string> Blocks(string language)
    {
        var page = File.ReadAllText(Path.Combine(Path.GetDirectoryName(ThisFile())!, "..", "..", "..", "docs", "operations", "standby.md"));
        return [.. page.Split($"```{language}").Skip(1).Select(static rest => rest[..rest.IndexOf("```", StringComparison.Ordinal)])];
    }

    private static string ThisFile([CallerFilePath] string file = "") => file;
}
