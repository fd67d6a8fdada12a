using System.Net;
using Akka.Smr.Cli.Http;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;
using Xunit.Abstractions;
using static Akka.Smr.Cli.Tests.Sites.DepotSites;

namespace Akka.Smr.Cli.Tests.Sites;

/// <summary>Operates two running sites with the tool, and checks what the tool, the health checks and the probe say at each.</summary>
[Collection(TestCollections.Processes)]
[Trait("Category", "Slow")]
public sealed class RunningSitesTests(ITestOutputHelper output) : IAsyncLifetime
{
    private DepotSites Both { get; } = new();

    private Tool AtEast => Both.Through(East);

    private Tool AtWest => Both.Through(West);

    [Fact]
    public async Task Runbooks_add_a_standby_to_a_running_system_and_switch_over_to_it()
    {
        await Both.Start(East, hasSite: false);
        await AtEast.Json("status --wait --timeout 60");
        await Add(East, 1);
        (await AtEast.Run("site status")).Expect(ExitCode.Refused, "belongs to no site");
        Assert.Equal("200 none", await Both.Probe(East));

        var adding = Runbook("Add a standby to a running system");
        await Both.Stop(East);
        await Both.Start(East);
        await adding.Done("smr status --wait --url $EAST");
        await Add(East, 2);
        await Both.Start(West);
        await adding.Done("smr site status --wait --url $WEST");
        await adding.Done("smr status --url $WEST");
        adding.AssertComplete();
        await CheckStandby(West, [1, 2]);

        var switching = Runbook("Switch over");
        await switching.Done("smr site status --url $WEST");
        (await AtWest.Run("site switch-over")).Expect(ExitCode.NotConfirmed, "makes site west the primary, and east the standby");
        await switching.Done("smr site switch-over --url $WEST");
        await switching.Done("smr status --wait --url $WEST");
        await Add(West, 3);
        await switching.Done("smr site status --wait --url $WEST");
        switching.AssertComplete();
        Assert.Equal([1, 2, 3], await Both.Accounts(West));
        Assert.Equal("200 primary", await Both.Probe(West));
        await CheckStandby(East, [1, 2, 3]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Standby_stays_ready_without_its_primary_and_the_old_primary_halts_after_a_promotion()
    {
        await Both.Start(East);
        await Both.Start(West);
        await AtEast.Json("status --wait --timeout 60");
        await Add(East, 1);
        await AtWest.Json("site status --wait --timeout 60");
        await CheckStandby(West, [1]);
        (await AtEast.Run("site promote --other-site-is-stopped --yes")).Expect(ExitCode.Refused, "primary");

        await Both.Stop(East);
        (await AtWest.Run("site status")).Expect(ExitCode.Unhealthy, "The sites are unavailable").Expect(ExitCode.Unhealthy, "promote");
        await Both.AwaitHealth(West, "site", HealthStatus.Degraded, "No node of the primary site, east, answers");
        await Both.AwaitHealth(West, "ready", HealthStatus.Healthy);
        (await AtWest.Run("site promote --yes")).Expect(ExitCode.NotConfirmed, "--other-site-is-stopped");
        Assert.Equal("503 standby", await Both.Probe(West));

        var promoted = await (AtWest with { Typed = "yes\nyes\n" }).Run("site promote");
        promoted.Expect(ExitCode.Success, "Site west is the primary. Commands that were acknowledged after");
        (await AtWest.Run("status --wait --timeout 60")).Expect(ExitCode.Success, "timers and effects are suspended");
        await AtWest.Json("site resume --yes");
        await Add(West, 2);
        Assert.Equal([1, 2], await Both.Accounts(West));

        // The folder has the site's record besides the replicas.
        (await AtEast.Run("verify", Both.FolderOf(East))).Expect(ExitCode.Success, "The folder is intact.");
        (await AtEast.Run("inspect", Both.FolderOf(East))).Expect(ExitCode.Success, "accounts");

        await Both.Start(East);
        await Polling.Until("east halts", () => Both.Probe(East), static answer => answer == "503 halted");
        await Both.AwaitHealth(East, "ready", HealthStatus.Unhealthy, "smr site rejoin");
        (await AtEast.Run("status")).Expect(ExitCode.Unhealthy, "Site east is halted");
        (await AtWest.Run("site status")).Expect(ExitCode.Unhealthy, "The sites are degraded");
        (await AtEast.Run("site rejoin")).Expect(ExitCode.NotConfirmed, "only east has are discarded");
        await AtEast.Json("site rejoin --yes");
        await AtEast.Json("site status --wait --timeout 60");
        await CheckStandby(East, [1, 2]);
    }

    [Fact]
    public async Task Primary_that_restarts_without_its_standby_names_the_promotion_that_lets_it_serve()
    {
        const string Step = "smr site promote at east with --other-site-is-stopped";
        await Both.Start(East);
        await Both.Start(West);
        await AtEast.Json("site status --wait --timeout 60");
        await AtEast.Json("status --wait --timeout 60");
        await Add(East, 1);
        await Both.Stop(East);
        await Both.Stop(West);

        await Both.Start(East);

        await Both.AwaitHealth(East, "site", HealthStatus.Degraded, "may have been promoted");
        await Both.AwaitHealth(East, "ready", HealthStatus.Unhealthy, "may have been promoted");
        Assert.NotEqual(HealthStatus.Unhealthy, await Both.WorstHealth(East, "live"));
        Assert.Equal("503 starting", await Both.Probe(East));
        (await AtEast.Run("site status")).Expect(ExitCode.Unhealthy, "The sites are unavailable").Expect(ExitCode.Unhealthy, Step);
        (await AtEast.Run("status")).Expect(ExitCode.Unhealthy, Step);
        (await AtEast.Run("site promote --other-site-is-stopped --yes")).Expect(ExitCode.Success, "This site keeps all its commands.");
        await AtEast.Json("status --wait --timeout 60");
        await Add(East, 2);
        Assert.Equal([1, 2], await Both.Accounts(East));
    }

    [Fact]
    public async Task With_a_lease_at_a_third_site_a_promotion_needs_no_claim_that_the_other_site_is_stopped()
    {
        await Both.StartThirdSite();
        await Both.Start(East);
        await Both.Start(West);
        await AtEast.Json("status --wait --timeout 60");
        await Add(East, 1);
        await CheckStandby(West, [1]);
        await Both.Stop(East);

        var promoted = await AtWest.Run("site promote --yes");

        output.WriteLine(promoted.Out + promoted.Error);
        promoted.Expect(ExitCode.Success, "for its lease to end");
        await AtWest.Json("status --wait --timeout 60");
        await Add(West, 2);
        Assert.Equal([1, 2], await Both.Accounts(West));
    }

    [Fact]
    public async Task Primary_without_its_lease_fails_its_probe_and_its_status()
    {
        await Both.StartThirdSite();
        await Both.Start(East);
        await Both.Start(West);
        await AtEast.Json("status --wait --timeout 60");

        await Task.WhenAll(Both.StopThirdSite(), Both.Stop(West));

        await Polling.Until("the lease has ended", () => Both.Probe(East), static answer => answer == "503 primary");
        await Polling.Until(
            "the status names the lease", () => AtEast.Run("status accounts"),
            static status => status.Code != ExitCode.Success && status.Out.Contains("site's lease", StringComparison.Ordinal));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Both.DisposeAsync().AsTask();

    private Runbook Runbook(string heading) => new(heading, new Tool(), Both.Folder, output, "site-runbooks.md")
    {
        Variables = { ["$EAST"] = AtEast.Url!, ["$WEST"] = AtWest.Url! },
    };

    private async Task Add(string site, int number)
    {
        Assert.Equal(HttpStatusCode.OK, await Both.Send(site, $"accounts/add/{number}"));
        Assert.Equal(HttpStatusCode.OK, await Both.Send(site, $"orders/o-1/add/{number}"));
    }

    private async Task CheckStandby(string site, int[] numbers)
    {
        var tool = Both.Through(site);
        var status = (await tool.Run("status --wait --timeout 60")).Expect(ExitCode.Success, $"Site {site} is the standby");
        output.WriteLine(status.Out + (await tool.Run("status orders")).Out + (await tool.Run("site status")).Out);
        Assert.Equal($"{site[0]}1", Assert.Single((await tool.Json("status accounts --wait")).Items("members")).Text("name"));
        Assert.Equal($"{site[0]}1", Assert.Single((await tool.Json("status orders --wait")).Items("nodes")).Text("name"));
        foreach (var tag in new[] { "live", "ready", "site" })
            await Both.AwaitHealth(site, tag, HealthStatus.Healthy);
        Assert.Equal("503 standby", await Both.Probe(site));

        await Polling.Until(
            "the standby has the order",
            () => tool.Run("aggregate orders o-1 --json"),
            order => order.Json.Number("sequence") == numbers.Length);
        foreach (var name in new[] { "accounts", "orders" })
        {
            await Polling.Until(
                $"the standby has the events of {name}",
                () => tool.Run($"events {name} --json"),
                events => events.Code == ExitCode.Success && events.Lines.Length == numbers.Length);
        }

        await tool.Json("region plan orders");
        (await tool.Run("region split orders 1")).Expect(ExitCode.Refused, "primary");
        (await tool.Run("transfer accounts")).Expect(ExitCode.Refused, "primary");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await Both.Send(site, "accounts/add/9"));
    }
}
