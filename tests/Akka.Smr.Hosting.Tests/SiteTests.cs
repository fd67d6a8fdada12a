using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Hosting.Tests.Dashboard;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests <c>WithSite</c>, and the HTTP API and the dashboard at a standby. East has the node n1, and west has n2.</summary>
public sealed class SiteTests : IAsyncLifetime
{
    private TestHosts Hosts { get; } = new(2);

    [Fact]
    public async Task Site_without_a_name_a_store_or_a_valid_lag_is_reported_with_the_option_to_set()
    {
        await Fails("Set options.Name", () => Hosts.Start(0, static akka => akka.WithSite()));
        await Fails("options.DataFolder", () => Start(0, static options => options.DataFolder = null));
        await Fails("MaxLag must be positive", () => Start(0, static options => options.MaxLag = TimeSpan.Zero));
        await Fails("akka.smr.site.name", () => Start(0, static options => options.Name = "north"));

        static async Task Fails(string words, Func<Task> start) =>
            Assert.Contains(words, (await Assert.ThrowsAsync<ConfigurationException>(start)).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Standby_is_degraded_above_its_own_lag_limit_and_refuses_changes_with_409()
    {
        var east = await Start(0);
        var west = await Start(1, static options => options.MaxLag = TimeSpan.FromTicks(1));
        await using var api = await Site.Start(west.System(), static app => app.MapSmr().AllowAnonymousFullAccess());

        await Polling.Until("healthy", () => east.Health("site"), static health => health.Status == HealthStatus.Healthy);
        await Polling.Until("lagging", () => west.Health("site"), static health =>
            health.Status == HealthStatus.Degraded && health.Description!.Contains("The standby lags by", StringComparison.Ordinal));
        Assert.Equal("healthy", (string?)(await api.Get("smr/site?max_lag_seconds=600"))["health"]);
        Assert.True((bool)(await api.Get("smr/groups"))["groups"]![0]!["healthy"]!);

        await Expect("accounts/admin/transfer", "{}", HttpStatusCode.Conflict, "not_primary");
        await Expect("site/promote", """{"revision":-1}""", HttpStatusCode.BadRequest, "revision must be from 0");
        await Expect("site/promote", "{}", HttpStatusCode.Conflict, "OtherSiteIsStopped");
        await Expect("site/promote", """{"other_site_is_stopped":"yes"}""", HttpStatusCode.BadRequest, "must be true or false");
        await Expect("site/rejoin", "{}", HttpStatusCode.BadRequest, "discard_lost_commands");
        await Expect("site/resume", "", HttpStatusCode.Conflict, "primary");
        Assert.Equal(SiteRole.Standby, Smr.Get(west.System()).Site.Role);

        async Task Expect(string path, string body, HttpStatusCode status, string words)
        {
            using var response = await api.Post($"smr/{path}", body, "Smr-Change", "yes");
            Assert.Matches($"^{status} .*{words}", $"{response.StatusCode} {await response.Content.ReadAsStringAsync()}");
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Primary_that_may_bootstrap_alone_becomes_ready_without_its_standby()
    {
        var east = await Start(0, static options => options.BootstrapAlone = true);

        await Polling.Until("ready", () => east.Health("ready"), static health => health.Status == HealthStatus.Healthy);
    }

    /// <summary>Both histories have the same indexes and terms, and the standby's last entry is in the snapshot of its shutdown.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Standby_stops_following_a_primary_that_was_started_from_an_old_copy_of_its_folder()
    {
        // The copy is from before the sites have met, so the primary starts from it without its standby.
        var east = await Start(0, static options => options.BootstrapAlone = true);
        await Deposit(east, 1);
        await east.StopAsync();
        var image = Directory.GetFiles(Hosts.FolderOf(0), "*", SearchOption.AllDirectories).ToDictionary(static f => f, File.ReadAllBytes);

        var west = await Start(1);
        east = await Start(0);
        for (var i = 0; i < 2; i++)
        {
            await Deposit(east, 1);
            var last = (await Smr.Get(east.System()).Client("accounts").Status()).AppliedIndex;
            await Polling.Until(
                "copied", () => Smr.Get(west.System()).Site.Status(), status => status.Groups.Any(group => group.AppliedIndex >= last));
        }

        await west.StopAsync();
        await east.StopAsync();

        Directory.Delete(Hosts.FolderOf(0), recursive: true);
        foreach (var (file, bytes) in image)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            await File.WriteAllBytesAsync(file, bytes);
        }

        await Deposit(await Start(0), 20);
        west = await Start(1);

        await using var api = await Site.Start(west.System(), static app =>
        {
            app.MapSmr().AllowAnonymousFullAccess();
            app.MapSmr("/public").AllowAnonymousReadOnly();
        });
        await Polling.Until("stopped", () => Problems("smr"), static text => text.Contains("has another entry at index"));

        // A replica's own text could quote the application's data.
        Assert.Matches("The replica of .*: A problem is reported", await Problems("public"));
        var health = await Polling.Until("the check", () => west.Health("site"), static seen =>
            seen.Description?.Contains("A problem is reported", StringComparison.Ordinal) == true);
        Assert.DoesNotContain("has another entry", health.Description, StringComparison.Ordinal);

        async Task<string> Problems(string prefix) => await (await api.Http.GetAsync($"{prefix}/site")).Content.ReadAsStringAsync();

        static async Task Deposit(IHost host, int times)
        {
            await host.UntilReady();
            for (var i = 0; i < times; i++)
                await host.Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout);
        }
    }

    [BrowserFact]
    [Trait("Category", "Slow")]
    public async Task Dashboard_says_nothing_is_healthy_before_the_sites_have_answered()
    {
        var east = await Start(0, static options => options.BootstrapAlone = true);
        await using var api = await Site.Start(east.System(), static app => app.MapSmr().AllowAnonymousFullAccess());
        await using var tab = await Tab.Open();
        await tab.Page.AddInitScriptAsync(
            "{ const send = fetch; fetch = (url, ...more) => /site$/.test(url) ? new Promise(() => {}) : send(url, ...more); }");

        await tab.Page.GotoAsync($"{api.Url}smr");

        await tab.Shows("Asking the sites");
        Assert.StartsWith("connecting", await tab.Page.TitleAsync(), StringComparison.Ordinal);
    }

    [BrowserFact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Long")]
    public async Task Dashboard_of_a_standby_is_healthy_without_a_leader_and_shows_the_loss_of_the_primary()
    {
        var east = await Start(0);
        await using var site = await Site.Start((await Start(1)).System());
        await using var tab = await Tab.Open();
        tab.Tolerate("Failed to load resource");

        await tab.Page.GotoAsync($"{site.Url}smr");
        await tab.Shows("All replicas of the standby are healthy.");
        await tab.Shows("Lags by");
        await east.StopAsync();
        await tab.Shows("No node of the primary site, east, answers.");

        await tab.Page.GotoAsync($"{site.Url}smr#accounts");
        await tab.Page.Locator("#summary", new() { HasText = "Follows east." }).WaitForAsync();
        Assert.False(await tab.Page.Locator("#add").IsVisibleAsync());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Hosts.DisposeAsync().AsTask();

    private Task<IHost> Start(int node, Action<SiteOptions>? configure = null) => Hosts.Start(node, akka => akka
        .WithSite(options =>
        {
            (options.Name, options.InitialPrimary, options.DataFolder) = (node == 0 ? "east" : "west", "east", Hosts.FolderOf(node));
            (options.Nodes["east"], options.Nodes["west"]) = ([Hosts.Members[0]], [Hosts.Members[1]]);
            configure?.Invoke(options);
        })
        .WithReplicatedActor<Account>(
            "accounts", options => (options.Members, options.DataFolder) = ([Hosts.Members[node]], Hosts.FolderOf(node))));
}
