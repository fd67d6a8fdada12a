using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Projections;
using Microsoft.Playwright;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard.Incidents;

/// <summary>Tests the changes that the page offers, confirms and refuses.</summary>
[Trait("Category", "Slow")]
[Collection(nameof(OperatedCluster))]
public sealed class ActionTests(OperatedCluster cluster)
{
    [BrowserFact]
    public async Task Double_click_only_asks_and_a_removal_names_its_cost_and_needs_the_members_name()
    {
        await using var tab = await cluster.OpenWith(cluster.HealthyGroup, "store");
        await tab.Press("Manage n3");

        await tab.Page.GetByText("Remove from the group").DblClickAsync();

        await tab.Shows("The group is left with 2 voters, and none of them may fail.");
        await tab.Page.GetByLabel("To confirm, type n3").FillAsync("n2");
        await tab.Page.Keyboard.PressAsync("Enter");
        Assert.True(await tab.Button("Remove").IsDisabledAsync());
        await tab.Press("Cancel");

        // Wherever a dialog puts its buttons, the second click of a double-click presses none.
        await tab.Press("Transfer leadership");
        await tab.Button("Transfer").HoverAsync();
        await tab.Page.Mouse.DownAsync(new() { ClickCount = 2 });
        await tab.Page.Mouse.UpAsync(new() { ClickCount = 2 });
        Assert.Contains("Are you sure?", await tab.TextOf("dialog[open]"));
        Assert.Equal("", await tab.TextOf("#notices"));
    }

    [BrowserFact]
    public async Task Overview_says_that_no_node_may_fail_after_one_of_three_voters_was_removed()
    {
        await using var nodes = await Nodes.Bootstrap(3, settings: "smr.hand-over-timeout = 0 s, smr.group.request-timeout = 60 s");
        await using var site = await Site.Start(nodes["n1"]);
        await using var tab = await Tab.Open();
        await tab.Page.GotoAsync($"{site.Url}smr");
        await tab.Shows("One node may fail without stopping writes.");

        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "store" }).ClickAsync();
        await tab.Choose("Manage n3", "Remove from the group");
        await tab.ExpectNotification("Done: n3 is no longer a member.", () => tab.Confirm("n3", "Remove"));
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Overview" }).ClickAsync();

        await tab.Shows("Everything is healthy, but no node may fail.");
        await tab.Shows("One failure could stop the writes of store.");
    }

    [BrowserFact]
    public async Task Action_on_a_member_that_is_down_is_refused_at_once_even_in_an_open_question()
    {
        var view = cluster.HealthyGroup;
        var member = view["members"]!.AsArray().First(each => (string?)each!["name"] != (string?)view["leader"])!;
        var name = (string)member["name"]!;
        await using var tab = await cluster.OpenWith(view, "store");
        await tab.Choose($"Manage {name}", "Take a snapshot");

        await tab.Change(() => (member["answers"], member["silent_ms"]) = (false, 5000));
        await tab.Shows("silent for 5 s");
        await tab.Press("Take snapshot");

        Assert.Equal($"{name} does not answer. Start its node first.", await tab.TextOf("dialog [role=alert]"));
        await tab.Press("Close");
        await tab.Press($"Manage {name}");
        await tab.Page.GetByText("Transfer leadership to it").ClickAsync(new() { Force = true });
        Assert.Equal(
            ["Transfer leadership to it", "Take a snapshot"], await tab.Page.Locator("dialog [aria-disabled=true] b").AllInnerTextsAsync());
        Assert.Equal("", await tab.TextOf("#notices"));
    }

    [BrowserFact]
    public async Task Snapshot_is_reported_with_what_it_covers_and_what_the_log_keeps()
    {
        await using var tab = await cluster.Open("store");
        await tab.Choose("Manage n2", "Take a snapshot");

        await tab.Press("Take snapshot");

        var notice = await tab.Page.GetByText("Done: the snapshot").InnerTextAsync();
        var status = await Smr.Get(cluster.Nodes["n2"]).Status("store");
        Assert.StartsWith($"Done: the snapshot of n2 covers the log up to {status.SnapshotIndex}. Its log still has ", notice);
    }

    [BrowserFact]
    public async Task Shard_offers_only_actions_that_its_region_keeps()
    {
        await using var tab = await cluster.Open("orders.1");
        await tab.Button("Split, merge or move").WaitForAsync();

        Assert.Equal(
            ["Split, merge or move"], await tab.Page.Locator("#group button:visible:not(#member-table button)").AllInnerTextsAsync());
        await tab.Page.Locator("#member-table button").First.ClickAsync();
        Assert.Equal(["Take a snapshot", "Move to another node"], await tab.Page.Locator("dialog .choices b").AllInnerTextsAsync());
        await tab.Press("Cancel");
        await tab.Choose("Split, merge or move", "Split a shard");
        Assert.Equal("1", await tab.Page.GetByLabel("Shard", new() { Exact = true }).InputValueAsync());
    }

    [BrowserFact]
    public async Task Shards_are_split_merged_and_moved_and_a_node_is_drained()
    {
        await using var tab = await cluster.Open();
        await tab.Choose("Manage orders", "Split a shard");
        await tab.Fill(("shard", "77"));
        await tab.Shows("orders has no shard 77.");
        await tab.Fill(("shard", "2"));
        await tab.Press("Split");
        var plan = await AwaitPlan("the split", static plan => plan.Slices.Distinct().Count() == 3);
        var added = plan.Slices.Max();
        await tab.Shows("3 shards in 1 region");

        await tab.Choose("Manage orders", "Merge two shards");
        await tab.Fill(("shard", $"{added}"), ("into", "2"));
        await tab.Press("Merge");
        await AwaitPlan("the merge", plan => !plan.Slices.Contains(added));

        await tab.Choose("Manage orders", "Move a replica");
        await tab.Page.Locator("[name=from]").SelectOptionAsync("n3");
        await tab.Page.Locator("[name=to]").SelectOptionAsync("n4");
        await tab.Fill(("shard", "2"));
        await tab.Press("Move");
        await AwaitPlan("the move", static plan => plan.Groups.Single(static group => group.Number == 2).Members.Contains("n4"));

        await tab.Choose("Manage orders", "Drain a node");
        await tab.Page.Locator("[name=node]").SelectOptionAsync("n4");
        await tab.Press("Continue");
        await tab.Shows("Nothing moves until you resume rebalancing.");
        await tab.Confirm("n4", "Drain");
        await tab.Shows("n4 is draining: ");
        await tab.Choose("Manage orders", "Undrain a node");
        await tab.Press("Continue");
        await tab.Press("Undrain");
        await AwaitPlan("the undrain", static plan => !plan.Nodes.Any(static node => node.IsLeaving));
    }

    [BrowserFact]
    public async Task Subscriber_is_paused_resumed_and_rebuilt_and_its_failing_event_is_skipped_and_applied_later()
    {
        var (mails, client) = (cluster.Mailer, cluster.Node.Projection("mails"));
        await using var tab = await cluster.Open();
        await tab.Choose("Manage mails", "Pause");
        await tab.ExpectNotification("Done: mails is paused.", () => tab.Press("Pause"));
        Assert.True(client.Status.IsPausedByOperator);

        mails.IsBroken = true;
        await cluster.Place("refund", -1);
        await tab.Choose("Manage mails", "Resume");
        await tab.Press("Resume");
        await tab.Choose("Manage mails", "Skip the failing event");
        await tab.Shows($"It gets later events without {client.Status.FailingEvent}.");
        await tab.ExpectNotification("Done: mails has skipped the event.", () => tab.Confirm("mails", "Skip"));
        Assert.DoesNotContain("refund", mails.Sent);

        mails.IsBroken = false;
        await tab.Choose("Manage mails", "Apply the skipped events");
        await tab.ExpectNotification("mails has applied 1 skipped event. Still skipped: 0.", () => tab.Press("Apply"));
        Assert.Single(mails.Sent, "refund");

        await tab.Choose("Manage mails", "Rebuild");
        await tab.Shows("can be rebuilt only after it has stopped");
        await tab.Confirm("mails", "Rebuild");
        await Polling.Until("the events are sent again", () => mails.Sent.Count(static id => id == "refund") == 2);
    }

    [BrowserFact]
    public async Task Read_only_caller_sees_the_region_and_can_neither_pause_a_subscriber_nor_read_an_aggregate()
    {
        await cluster.Place("private", 987654321);
        await using var site = await Site.Start(cluster.Nodes["n1"], static app => app.MapSmr().AllowAnonymousReadOnly());
        await using var tab = await Tab.Open();
        tab.Tolerate("Failed to load resource");
        await tab.Page.GotoAsync($"{site.Url}smr");
        await tab.Shows("in 1 region and 1 group on 4 nodes.");

        await tab.Choose("Manage mails", "Pause");
        await tab.Press("Pause");
        await tab.Shows("Not done: ");
        Assert.False(cluster.Node.Projection("mails").Status.IsPausedByOperator);

        await tab.Press("Look up an aggregate");
        await tab.Page.GetByLabel("Aggregate id").FillAsync("private");
        await tab.Press("Look up");
        await tab.Page.Locator("dialog").GetByText("shows only the status").WaitForAsync();
        Assert.DoesNotContain("987654321", await tab.Page.ContentAsync());
    }

    private async Task<RegionPlan> AwaitPlan(string change, Predicate<RegionPlan> isDone) => (await Polling.Until(
        change,
        () => cluster.Node.Region("orders").Plan(),
        read => read.Value is { Handovers: [] } plan && plan.Groups.All(static group => group is { Joining: null, Leaving: null })
            && isDone(plan))).Value!;
}
