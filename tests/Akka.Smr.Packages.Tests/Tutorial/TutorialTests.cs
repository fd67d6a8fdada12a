using Xunit;

namespace Akka.Smr.Packages.Tests.Tutorial;

/// <summary>Follows the tutorial outside the checkout, with the code on its page and the packed packages.</summary>
[Collection("Packages")]
public sealed class TutorialTests(Feed feed)
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Code_compiles_before_and_after_the_migration_and_passes_its_tests()
    {
        var folder = feed.NewFolder("Tutorial-code");
        var page = new TutorialPage(folder, feed.Version);

        await page.Edit(1, 2, 3);
        Assert.DoesNotMatch("warning (CS|SMR)", await Cli.Run(folder, "build", "BoxOffice"));
        await page.Edit(4, 5, 6, 7);
        Assert.Contains("Passed:     3", await Cli.Run(folder, "test", "BoxOffice.Tests"), StringComparison.Ordinal);
    }

    [SoakFact("It deploys five releases.", needsUnix: true)]
    public async Task Sold_seats_survive_the_migration_a_renamed_property_and_a_restore()
    {
        var folder = feed.NewFolder("Tutorial");
        var page = new TutorialPage(folder, feed.Version);
        using var nodes = new TutorialNodes(folder, count: 3);

        await page.Edit(1);
        await nodes.Build();
        await nodes.StartAll();
        Assert.Equal("true", await nodes.Post("shows/hamlet/7/ann"));
        Assert.Equal("false", await nodes.Post("shows/hamlet/7/bob"));

        await page.Edit(2);
        await nodes.Deploy();
        Assert.Equal("""{"number":1}""", await nodes.Post("vouchers/ann"));

        await page.Edit(3);
        await nodes.Deploy();
        Assert.Equal("1", await nodes.Post("migration/copy"));
        Assert.Equal("true", await nodes.Post("shows/hamlet/8/bob"));
        foreach (var node in nodes.All)
            await nodes.Post("migration/stop", node);
        Assert.Equal("1", await nodes.Post("migration/finish"));

        await page.Edit(4);
        await nodes.Deploy();
        Assert.Equal("false", await nodes.Post("shows/hamlet/7/eve"));
        Assert.Equal("true", await nodes.Post("shows/hamlet/9/eve"));

        await page.Edit(5);
        Assert.Contains("Passed:     3", await Test(), StringComparison.Ordinal);

        await page.Edit(6);
        Assert.Contains(page.OutputIn(6), (await Assert.ThrowsAnyAsync<Exception>(Test)).Message, StringComparison.Ordinal);

        await page.Edit(7);
        await Test();
        await nodes.Deploy();
        Assert.Equal("false", await nodes.Post("shows/hamlet/9/bob"));

        await page.Edit(8);
        await nodes.Smr("backup", "--all", "--output", "cluster.backup");
        await nodes.StopAll();
        Directory.Delete(Path.Combine(folder, "data"), recursive: true);
        await nodes.StartAll();
        await nodes.Smr("status", "--wait");
        await nodes.Smr("restored", "cluster.backup");
        await nodes.Smr("resume", "--yes");
        Assert.Equal("false", await nodes.Post("shows/hamlet/8/eve"));
        Assert.Equal("""{"number":2}""", await nodes.Post("vouchers/bob"));

        Task<string> Test() => Cli.Run(folder, "test", "BoxOffice.Tests");
    }
}
