using System.Text.Json.Nodes;
using Akka.Smr.Hosting.Dashboard;
using Microsoft.Playwright;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard.Incidents;

/// <summary>Tests how the page words and draws the node's answers, and what a refresh leaves alone.</summary>
[Trait("Category", "Slow")]
[Collection(nameof(OperatedCluster))]
public sealed class DisplayTests(OperatedCluster cluster)
{
    private const string Alarms =
        "#overview :is(.bad, .off, .dot.degraded, .dot.unavailable, .lists .degraded, .lists .unavailable), "
        + ".cells :is(.degraded, .unavailable, .faulty, .silent), .headline :is(.bad, .warn)";

    [BrowserFact]
    public async Task Subscriber_with_a_failing_event_is_shown_as_blocked_before_its_lag_degrades_it()
    {
        const string Problem = "Event 7 of shard 1, of type <b>Added</b>, fails with FormatException.";
        var overview = cluster.HealthyOverview;
        var mails = overview["projections"]![0]!;
        (mails["problem"], mails["failing_event"]) = (Problem, "orders/1:7");
        await using var tab = await cluster.OpenWith(overview);
        await tab.StopClock();

        Assert.Equal("The subscriber mails is blocked.", await tab.TextOf("#summary"));
        Assert.Equal(Problem, await tab.TextOf("#margin"));
        Assert.Equal("blocked", (await tab.TextOf("#projections [data-label=State]")).Trim());
        Assert.Equal("healthy · Akka.Smr", await tab.Page.TitleAsync());
    }

    [BrowserFact]
    public async Task Split_and_restart_are_shown_as_progress()
    {
        var overview = cluster.HealthyOverview;
        var region = overview["regions"]![0]!["survey"]!;
        var (shard, added) = (region["shards"]![1]!, region["shards"]![2]!);
        region["plan"]!["handovers"] = JsonNode.Parse("""[{"from":1,"to":2,"slices":100}]""");
        (added["slices"], added["leader"], added["members"]![0]!["answers"]) = (0, null, false);
        added["members"]![1]!["handler_change_warning"] = "Command handlers must not change until this member has applied the switch.";
        await using var tab = await cluster.OpenWith(overview);

        await tab.Shows("Shard 1 splits: 100 slices go to shard 2");
        await tab.Shows("1 planned change in progress");
        await ExpectNoAlarm("Everything is healthy.");

        await tab.Change(() =>
        {
            (region["health"], region["may_fail"], shard["health"]) = ("degraded", 0, "degraded");
            shard["members"]![2]!["healthy"] = false;
            shard["problems"] = JsonNode.Parse("""[{"member":"n3","kind":"starting","text":"n3 is starting.","is_progress":true}]""");
        });
        await tab.Shows("No node may fail now.");
        await ExpectNoAlarm("n3 is starting.");

        async Task ExpectNoAlarm(string headline)
        {
            await tab.StopClock();
            Assert.Equal(headline, await tab.TextOf("#summary"));
            Assert.Equal(0, await tab.Page.Locator(Alarms).CountAsync());
            Assert.DoesNotContain("handlers", await tab.TextOf("main"));
            await tab.Page.Clock.ResumeAsync();
        }
    }

    [BrowserFact]
    public async Task Node_that_is_stopped_in_order_is_no_alarm_and_yet_no_other_node_may_fail()
    {
        await using var nodes = await Nodes.Bootstrap(3, settings: "smr.hand-over-timeout = 0 s");
        await using var site = await Site.Start(nodes["n1"]);
        await using var stopping = await Site.Start(nodes["n3"]);
        await using var tab = await Tab.Open();
        await tab.Page.GotoAsync($"{site.Url}smr");
        await tab.Shows("One node may fail without stopping writes.");

        await nodes.Stop("n3");

        await tab.Page.Locator("#summary").GetByText("n3 was stopped in order.").WaitForAsync();
        await tab.Shows("No node may fail now.");
        await Polling.Until("no alarm", () => tab.Page.Locator(Alarms).CountAsync(), static count => count == 0);
    }

    [BrowserFact]
    public async Task Degraded_subscriber_is_in_the_headline_and_the_title()
    {
        var overview = cluster.HealthyOverview;
        (overview["projections"]![0]!["degraded"], overview["projections"]![0]!["lag_seconds"]) = (true, 300);
        await using var tab = await cluster.OpenWith(overview);
        await tab.StopClock();

        Assert.Equal("The subscriber mails lags by 5 min.", await tab.TextOf("#summary"));
        Assert.Equal("degraded · Akka.Smr", await tab.Page.TitleAsync());
    }

    [BrowserFact]
    public async Task Error_advises_a_command_of_the_tool_and_no_method()
    {
        const string Fault = "The plan is lost. Use InspectSurvivors and Recover, or call SmrClient.RemoveMember.";
        await using var site = await Site.Start(cluster.Nodes["n1"], static app =>
        {
            app.Use(static next => http =>
                http.Request.Method == "POST" ? Json.Failed(409, "failed", Fault).ExecuteAsync(http) : next(http));
            app.MapSmr().AllowAnonymousFullAccess();
        });
        await using var tab = await Tab.Open();
        tab.Tolerate("Failed to load resource");
        await tab.Page.GotoAsync($"{site.Url}smr#store");

        await tab.Choose("Manage n1", "Take a snapshot");
        await tab.Press("Take snapshot");

        await tab.Shows("Not done: The plan is lost. Use smr survivors and smr recover, or call smr members remove.");
    }

    [BrowserFact]
    public async Task Look_up_lists_the_events_newest_first_in_pages_and_with_exact_numbers()
    {
        const string Id = "a/b & <i>c</i>";
        await cluster.Place(Id, 9_007_199_254_740_993);
        await Task.WhenAll(Enumerable.Range(0, 21).Select(_ => cluster.Place(Id, 1)));
        await using var tab = await cluster.Open();
        await tab.Press("Look up an aggregate");
        await tab.Page.GetByLabel("Aggregate id").FillAsync(Id);

        await tab.Press("Look up");
        await tab.Press("Older events");

        var numbers = tab.Page.Locator(".history summary span");
        await numbers.Nth(21).ClickAsync();
        Assert.Equal(Enumerable.Range(1, 22).Reverse().Select(static number => $"{number}"), await numbers.AllInnerTextsAsync());
        Assert.Contains("\"Amount\": 9007199254740993", await tab.TextOf(".history details[open] pre"));
        Assert.Contains("clerk", await tab.TextOf(".history details[open] dl"));
        Assert.False(await tab.Button("Older events").IsVisibleAsync());
    }

    [BrowserFact]
    public async Task Refresh_of_a_group_keeps_the_focus_the_selection_and_typed_text()
    {
        await using var tab = await cluster.OpenWith(cluster.HealthyGroup, "store");
        await tab.StopClock();
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "digest" }).FocusAsync();
        await tab.Page.EvaluateAsync("getSelection().selectAllChildren(document.querySelector('#latencies th'))");

        await tab.Poll();

        Assert.Equal("digest", await tab.TextOf(":focus"));
        Assert.Equal("Commands", await tab.Page.EvaluateAsync<string>("getSelection().toString()"));
        await tab.Press("Add a member");
        await tab.Page.Keyboard.TypeAsync("n9");
        await tab.Poll();
        Assert.Equal("n9", await tab.Page.Locator(":focus").InputValueAsync());
    }

    [BrowserFact]
    public async Task Link_to_a_busy_shard_keeps_the_focus_when_its_rate_and_its_rank_change()
    {
        var overview = cluster.HealthyOverview;
        var shards = overview["regions"]![0]!["survey"]!["shards"]!;
        (shards[1]!["load"], shards[2]!["load"]) = (Load(20), Load(10));
        await using var tab = await cluster.OpenWith(overview);
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Shard 2" }).FocusAsync();

        await tab.Change(() => shards[2]!["load"] = Load(30));

        await tab.Shows("Shard 2 30 commands/s");
        Assert.Equal("Shard 2", await tab.TextOf(":focus"));

        static JsonObject Load(int commands) => new() { ["commands"] = commands, ["bytes"] = 1, ["aggregates"] = 1 };
    }

    [BrowserFact]
    public async Task Rounded_figures_say_neither_none_nor_all()
    {
        var view = cluster.HealthyGroup;
        view["traffic"]!["commits_per_second"] = new JsonArray(0, 0, 1);
        view["members"]![0]!["said"]!["storage"] = JsonNode.Parse("""{"scrub":{"is_running":true,"percent":100}}""");

        await using var tab = await cluster.OpenWith(view, "store");

        Assert.Equal("< 1", await tab.TextOf("#rate"));
        await tab.Shows("scrubbing, 99 %");
    }

    [BrowserFact]
    public async Task Map_has_the_numbers_of_the_shards_at_the_width_of_a_phone()
    {
        const string Labels = "cells => cells.map(cell => getComputedStyle(cell, '::after').content.replaceAll('\"', ''))";

        await using var tab = await cluster.OpenWith(cluster.HealthyOverview, width: 360);

        var cells = tab.Page.Locator(".map .row:has(b:text-is('n1')) .cells a:visible");
        Assert.Equal(["C", "1", "2"], await cells.EvaluateAllAsync<string[]>(Labels));
        Assert.True(await tab.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"), "it is wider than a phone");
    }
}
