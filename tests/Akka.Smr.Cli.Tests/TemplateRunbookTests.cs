using System.Text.RegularExpressions;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests;

/// <summary>Follows the runbooks, with their printed commands and settings, on both applications of <c>dotnet new smr</c>.</summary>
[Collection(TestCollections.IdleProcesses)]
[Trait("Category", "Slow")]
public sealed class TemplateRunbookTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Category", "Quick")]
    public Task Backup_of_an_actor_is_restored_and_a_forgotten_setting_fails_the_runbook() => BackUpAndRestore(hasAggregates: false);

    [Fact]
    [Trait("Category", "Long")]
    public Task Backup_of_a_region_is_restored_and_a_forgotten_setting_fails_the_runbook() => BackUpAndRestore(hasAggregates: true);

    private async Task BackUpAndRestore(bool hasAggregates)
    {
        await using var nodes = new TemplateNodes(hasAggregates, output);
        var smr = new Tool($"{nodes.UrlOf("n1")}/smr");
        await nodes.Start("n1");
        await nodes.Deposit("n1", 10);
        var backups = new Runbook("Take backups", smr, nodes.Folder, output);
        await backups.Done("smr backup --all --output cluster.backup");
        backups.AssertComplete();
        var file = Path.Combine(nodes.Folder, "cluster.backup");

        await Wipe();
        await nodes.Start("n1");
        await smr.Json("status --wait");
        (await smr.Run("restored", file)).Expect(ExitCode.Unhealthy, "was not restored");
        (await smr.Run("resume --yes")).Expect(ExitCode.Refused, "never restored, recovered or promoted");

        await Wipe();
        var runbook = new Runbook("All nodes are lost", smr, nodes.Folder, output);
        await runbook.Done("smr verify cluster.backup");
        await nodes.Start("n1", runbook.Hocon);
        await runbook.Done("smr status --wait");
        await runbook.Done("smr restored cluster.backup");
        var status = (await smr.Run("status --wait"))
            .Expect(ExitCode.Success, $"restored from the backup {SmrBackups.Describe(file).Id[..8]}");
        status.Expect(ExitCode.Success, hasAggregates ? "It waits for smr resume." : "up to index");
        await runbook.Done("smr resume");
        runbook.AssertComplete();
        await smr.Json("resume --yes");
        Assert.Equal(15, await nodes.Deposit("n1", 5));
        Assert.Equal(10, await nodes.Deposit("n1", 10));

        async Task Wipe()
        {
            await nodes.Kill("n1");
            nodes.LoseDisk("n1");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task Standby_is_added_with_the_printed_settings_and_promoted(bool hasAggregates)
    {
        await using var nodes = new TemplateNodes(hasAggregates, output);
        await nodes.Start("e1");
        await nodes.Deposit("e1", 10);

        // Only the lists of nodes differ from the printed section.
        var adding = Follow("Add a standby to a running system");
        var settings = Regex.Replace(adding.Hocon, @"\[""([ew]1)=.*\]", list => $"[\"{nodes.EntryOf(list.Groups[1].Value)}\"]");
        await nodes.Kill("e1");
        await nodes.Start("e1", settings);
        await adding.Done("smr status --wait --url $EAST");
        await nodes.Start("w1", settings, own: "akka.smr.site.name = west");
        await adding.Done("smr site status --wait --url $WEST");
        await adding.Done("smr status --url $WEST");
        adding.AssertComplete();
        Assert.Equal(("primary", "standby"), (await nodes.Probe("e1"), await nodes.Probe("w1")));

        await nodes.Kill("e1");
        var (lost, west) = (Follow("The primary site is lost"), new Tool($"{nodes.UrlOf("w1")}/smr"));
        await Polling.Until("west misses east", () => west.Run("site status"), static run => run.Code == ExitCode.Unhealthy);
        (await lost.Next("smr site status --url $WEST")).Expect(ExitCode.Unhealthy);
        await lost.Done("smr site promote --dry-run --url $WEST");
        await lost.Done("smr site promote --other-site-is-stopped --url $WEST");
        await lost.Done("smr status --wait --url $WEST");
        await lost.Done("smr site resume --url $WEST");
        lost.AssertComplete();
        (await west.Run("status --wait")).Expect(ExitCode.Success, "was recovered or promoted");
        await west.Json("resume --yes");
        Assert.Equal(15, await nodes.Deposit("w1", 5));
        Assert.Equal(10, await nodes.Deposit("w1", 10));

        Runbook Follow(string heading) => new(heading, new Tool(), nodes.Folder, output, "site-runbooks.md")
        {
            Variables = new() { ["$EAST"] = $"{nodes.UrlOf("e1")}/smr", ["$WEST"] = $"{nodes.UrlOf("w1")}/smr" },
        };
    }
}
