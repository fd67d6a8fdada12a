using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>Tests the dashboard in a browser, as an operator would use it.</summary>
[Trait("Category", "Slow")]
public sealed class BrowserTests(GroupOfThree group) : IClassFixture<GroupOfThree>, IAsyncLifetime
{
    private Site _site = null!;

    public async Task InitializeAsync() => _site = await Site.Start(group.Nodes["n1"]);

    public async Task DisposeAsync() => await _site.DisposeAsync();

    [BrowserFact]
    public async Task A_member_is_added_handed_leadership_and_removed()
    {
        await using var tab = await Tab.Open();
        await tab.Page.GotoAsync($"{_site.Url}smr#store");
        await tab.Shows("All members are up to date.");
        await tab.Shows("One more member may fail without stopping writes.");

        group.Nodes.Start("n4");
        await tab.Press("Add a member");
        await tab.Page.GetByLabel("Name").FillAsync("n4");
        await tab.Page.GetByLabel("Address").FillAsync(group.Nodes.AddressOf("n4"));
        await tab.Press("Continue");
        await tab.Shows("Are you sure?");
        await tab.ExpectNotification("Done: n4 is a voter.", () => tab.Press("Add"));

        await tab.Press("Manage n4");
        await tab.Page.GetByText("Transfer leadership to it").ClickAsync();
        await tab.ExpectNotification("Done: n4 leads.", () => tab.Press("Transfer"));
        await tab.Shows("n4 leads. All members are up to date.");

        await tab.Press("Manage n4");
        await tab.Page.GetByText("Remove from the group").ClickAsync();
        await tab.Shows("It is the leader, so another member will take over.");
        await tab.Confirm("n4", "Remove");
        await Polling.Until(
            "n4 is gone", () => tab.Page.GetByRole(AriaRole.Button, new() { Name = "Manage n4" }).CountAsync(), count => count == 0);
    }

    [BrowserFact]
    public async Task Commit_quorum_is_shown_and_changed()
    {
        await using var tab = await Tab.Open();
        await tab.Page.GotoAsync($"{_site.Url}smr#store");
        await tab.Shows("Writes and elections need a majority.");
        await tab.Shows("Feature level: 11 (2.1.0).");

        await Change("2", "A write needs 2 voters, and an election 2.");
        await Change("0", "Writes and elections need a majority.");

        async Task Change(string size, string shown)
        {
            await tab.Press("Change the commit quorum");
            await tab.Page.GetByLabel("Voters that must store a write").FillAsync(size);
            await tab.Press("Continue");
            await (size == "0" ? tab.Press("Apply") : tab.Confirm("store", "Apply"));
            await tab.Shows(shown);
        }
    }

    [BrowserFact]
    public async Task Open_menu_of_a_member_follows_its_promotion()
    {
        var view = await _site.Get("smr/store/members");
        var member = view["members"]!.AsArray().First(static each => (string?)each!["said"]?["role"] != "Leader")!;
        var asVoter = view.ToJsonString();
        member["kind"] = "learner";
        var body = view.ToJsonString();
        await using var tab = await Tab.Open();
        await tab.Page.RouteAsync(
            "**/smr/store/members", route => route.FulfillAsync(new() { ContentType = "application/json", Body = body }));
        await tab.Page.GotoAsync($"{_site.Url}smr#store");
        await tab.Press($"Manage {member["name"]}");
        await tab.Shows("It becomes a voter.");

        body = asVoter;

        await tab.Shows("Transfer leadership to it");
    }

    [BrowserFact]
    public async Task Dashboard_works_by_keyboard_and_Enter_alone_confirms_nothing()
    {
        await using var tab = await Tab.Open();
        await tab.Page.GotoAsync($"{_site.Url}smr#store");
        await tab.Shows("All members are up to date.");
        var changes = 0;
        tab.Page.Request += (_, request) => changes += request.Method == "POST" ? 1 : 0;

        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Transfer leadership" }).FocusAsync();
        await tab.Page.Keyboard.PressAsync("Enter");
        await tab.Shows("Are you sure?");
        await tab.Page.Keyboard.PressAsync("Enter");
        await Polling.Until("the question is gone", () => tab.Page.Locator("dialog[open]").CountAsync(), count => count == 0);
        Assert.Equal(0, changes);

        await tab.Page.Keyboard.PressAsync("Enter");
        await tab.Shows("Are you sure?");
        await tab.Page.Keyboard.PressAsync("Tab");
        await tab.ExpectNotification("Done: another member leads.", () => tab.Page.Keyboard.PressAsync("Enter"));
        Assert.Equal(1, changes);
    }

    [BrowserFact]
    [Trait("Category", "Long")]
    public async Task Unresponsive_member_is_shown_as_such()
    {
        await using var nodes = await Nodes.Bootstrap(3);
        await using var site = await Site.Start(nodes["n1"]);
        await using var tab = await Tab.Open(scheme: ColorScheme.Dark);
        await tab.Page.GotoAsync($"{site.Url}smr");
        await tab.Shows("Everything is healthy.");
        await tab.Page.Locator("#groups .dot.healthy").WaitForAsync();

        await nodes.Stop("n3");

        await tab.Shows("n3 does not answer.");
        await tab.Page.Locator("#groups .dot.degraded").WaitForAsync();
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "store" }).ClickAsync();
        await tab.Shows("One more failure would stop its writes.");
        await tab.Shows("silent for");
    }

    [BrowserFact]
    public async Task Backup_is_downloaded_if_access_allows_it_and_the_refusal_is_shown_otherwise()
    {
        await using var readOnly = await Site.Start(group.Nodes["n1"], app => app.MapSmr().AllowAnonymousReadOnly());
        await using var tab = await Tab.Open();
        await tab.Page.GotoAsync($"{_site.Url}smr#store");
        await tab.Press("Back up");
        var download = await tab.Page.RunAndWaitForDownloadAsync(() => tab.Press("Download"));
        Assert.Matches(@"^store-\w+\.backup$", download.SuggestedFilename);
        Assert.NotEmpty(await File.ReadAllBytesAsync(await download.PathAsync()));

        tab.Tolerate("Failed to load resource");
        await tab.Page.GotoAsync($"{readOnly.Url}smr#store");
        await tab.Press("Back up");
        await tab.Press("Download");
        await tab.Shows("No backup of store:");
        await tab.Shows("RequireBearerToken");
    }

    [BrowserFact]
    public async Task Member_data_is_escaped_and_fits_a_phone_screen()
    {
        const string nasty = "<img src=x onerror=alert(1)><script>alert(2)</script>";
        var view = await _site.Get("smr/store/members");
        var member = view["members"]![1]!;
        (member["name"], member["said"]!["fault"], member["said"]!["healthy"]) = (nasty, new string('w', 300) + nasty, false);
        (view["health"], view["summary"]) = ("degraded", $"{nasty} is unhealthy.");
        view["problems"] = new JsonArray(
            new JsonObject { ["kind"] = "fault", ["member"] = nasty, ["text"] = $"{nasty} is unhealthy.", ["detail"] = nasty });
        view["events"] = new JsonArray(new JsonObject { ["at"] = "2026-01-01T00:00:00Z", ["weight"] = "bad", ["text"] = nasty });

        await using var tab = await Tab.Open(width: 360, ColorScheme.Dark);
        await tab.Page.RouteAsync("**/smr/store/members", route =>
            route.FulfillAsync(new() { ContentType = "application/json", Body = view.ToJsonString() }));
        await tab.Page.GotoAsync($"{_site.Url}smr#store");
        await tab.Shows($"{nasty} is unhealthy.");
        Assert.Equal(0, await tab.Page.Locator("img").CountAsync());
        Assert.True(await tab.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"), "it is wider than the phone");
    }

    [BrowserFact]
    public async Task Hidden_page_stops_polling()
    {
        const string hide =
            "isHidden => { Object.defineProperty(document, 'hidden', { configurable: true, get: () => isHidden }); "
            + "document.dispatchEvent(new Event('visibilitychange')); }";
        await using var tab = await Tab.Open();
        await tab.Page.Clock.InstallAsync();
        await tab.Page.GotoAsync($"{_site.Url}smr#store");
        await tab.Shows("leads.");
        var polls = 0;
        tab.Page.Request += (_, request) => polls += request.Url.EndsWith("/members", StringComparison.Ordinal) ? 1 : 0;
        await AwaitPoll();

        await tab.Page.EvaluateAsync(hide, true);
        polls = 0;
        await tab.Page.Clock.RunForAsync(60_000);
        Assert.Equal(0, polls);

        await tab.Page.EvaluateAsync(hide, false);
        await AwaitPoll();

        Task AwaitPoll() => Polling.Until(
            "it asks",
            async () =>
            {
                await tab.Page.Clock.RunForAsync(1000);
                return polls;
            },
            seen => seen > 0);
    }
}
