using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Hosting.Endpoints;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Tests.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.Playwright;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

/// <summary>Tests the dashboard's overview of a region in a browser.</summary>
[Trait("Category", "Slow")]
public sealed class OverviewBrowserTests : IAsyncLifetime
{
    private readonly List<ActorSystem> _systems = [];

    [BrowserFact]
    [Trait("Category", "Long")]
    public async Task Region_is_mapped_looked_into_and_shown_as_degraded_and_unavailable_as_its_nodes_stop()
    {
        const string id = "order/1 & <b>2</b>";
        var region = StartRegion(nodes: 3);
        await Polling.Until("a plan", () => Smr.Get(_systems[0]).Region("orders").Plan(), plan => plan.Value?.Slices.Count > 0);
        await region.Ask<int>(new ShardingEnvelope(id, new Add(4711)), RegionNodes.DefaultTimeout);
        await using var site = await Site.Start(_systems[0], app => app.MapSmr().AllowAnonymousFullAccess());
        await using var tab = await Tab.Open();
        await tab.Page.GotoAsync($"{site.Url}smr");
        await tab.Shows("4 shards in 1 region on 3 nodes.");
        await tab.Shows($"Feature level: {FeatureLevels.Show(FeatureLevels.Newest)}.");
        await Expect(tab, ".cells .healthy.leader", 5);
        await Expect(tab, ".cells .healthy.follower", 10);

        await tab.Press("Look up an aggregate");
        await LookUp(tab, "unknown");
        await tab.Shows("There is no aggregate with the id “unknown”.");
        await LookUp(tab, id);
        await tab.Shows("4711");
        await tab.Page.Locator("dialog a").ClickAsync();
        await tab.Shows("All members are up to date.");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Overview" }).ClickAsync();

        await _systems[2].Terminate();
        await tab.Shows("4 shards and 1 group are degraded, but can write.");
        await Expect(tab, ".cells .silent", 5);
        await Expect(tab, ".cells .healthy, .region .dot.healthy", 0);

        await _systems[1].Terminate();
        await tab.Shows("4 shards and 1 group can't write.");
        await tab.Shows("n2 and n3 do not answer.");
    }

    [BrowserFact]
    public async Task Thousand_shards_fit_two_screens_with_few_tab_stops_and_show_their_problems_first()
    {
        StartRegion(nodes: 1);
        await using var site = await Site.Start(_systems[0], static app => app.MapSmr().AllowAnonymous());
        await using var tab = await Tab.Open();
        var shards = JsonSerializer.Serialize(LargeRegion(), RegionJson.Default.ShardsView);
        var overview = JsonNode.Parse(OverviewOf(shards))!;
        foreach (var shard in overview["regions"]![0]!["survey"]!["shards"]!.AsArray().Skip(1).Take(100))
            shard!["problems"] = JsonNode.Parse("""[{"member":"n9","kind":"warning","detail":"The disk is slow."}]""");
        await tab.Answer("**/smr/overview?*", overview);
        await tab.Page.GotoAsync($"{site.Url}smr");

        await tab.Shows("1 shard can't write.");
        await Expect(tab, ".cells a", (3 * 1001) + 1);
        await tab.Shows("Shard 777 Can't write.");
        await tab.Shows("Shard 1, 2, 3, 4, 5, 6 and 94 more The disk is slow.");
        Assert.Equal(await ColorOf(tab, ".legend .unavailable"), await ColorOf(tab, ".cells .unavailable.follower"));
        await tab.Shows("Shard 12 moves from n1 to n4");
        await tab.Shows("Shard 5 merges into shard 6");
        await tab.Shows("Shard 1000 1,000 commands/s");
        Assert.InRange(await tab.Page.EvaluateAsync<int>("document.documentElement.scrollHeight"), 0, 1800);
        Assert.InRange(await tab.Page.Locator("#overview :is(a, button):not([tabindex])").CountAsync(), 1, 40);

        await tab.Page.Locator(".cells [data-shard='500']").First.HoverAsync();
        await tab.Shows("Shard 500: n3 leads. 5,000 aggregates");
        await Expect(tab, "[data-pointed]", 3);
        await tab.Press("Commands");
        await Expect(tab, ".cells .heat5.leader", 200);

        // Anonymous access does not include the application's data, and the page explains the remedy.
        tab.Tolerate("Failed to load resource");
        await tab.Press("Look up an aggregate");
        await LookUp(tab, "any");
        await tab.Shows("RequireBearerToken");

        await tab.Page.SetViewportSizeAsync(360, 800);
        Assert.True(await tab.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"), "it is wider than a phone");
    }

    [BrowserFact]
    public async Task Warnings_and_suspended_timers_are_shown_and_a_region_without_a_plan_hides_nothing_else()
    {
        StartRegion(nodes: 1);
        await using var site = await Site.Start(_systems[0]);
        await using var tab = await Tab.Open();
        var region = await Polling.Until(
            "a healthy region", () => site.Get("smr/regions/orders/shards"), view => (string?)view["health"] == "healthy");
        var group = await Polling.Until(
            "an answer",
            () => site.Get("smr/orders.1/members"),
            view => (bool?)view["members"]!.AsArray().FirstOrDefault()?["answers"] == true);
        var overview = "";
        region["plan"]!["suspended"] = true;
        Publish();
        await tab.Page.RouteAsync("**/smr/overview?*", route => route.FulfillAsync(new() { Body = overview }));
        await tab.Page.GotoAsync($"{site.Url}smr");
        await tab.Shows("The timers and effects of orders are suspended.");

        group["problems"] = JsonNode.Parse("""[{"member":"n1","kind":"warning","detail":"Content is lost."}]""");
        (group["health"], group["summary"]) = ("degraded", "n1 leads. n1 has a warning.");
        region["shards"]![2]!["problems"] = JsonNode.Parse("""[{"member":"n1","kind":"warning","detail":"A timer cannot run."}]""");
        Publish();
        await tab.Shows("2 replicas have a warning.");
        await tab.Shows("Shard 2 A timer cannot run.");
        await Expect(tab, "#groups .dot.degraded, #nodes .dot.degraded", 2);

        overview = OverviewOf("""{"error":"no_plan","detail":"Start the region's nodes."}""", group.ToJsonString());
        await tab.Shows("The state of orders is unknown.");
        await tab.Shows("n1 leads. n1 has a warning.");

        void Publish() => overview = OverviewOf(region.ToJsonString(), group.ToJsonString());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(system => system.Terminate()));

    private static string OverviewOf(string survey, string group = "") =>
        $$"""{"regions":[{"name":"orders","node":"n1","survey":{{survey}}}],"groups":[{{group}}]}""";

    private static async Task LookUp(Tab tab, string id)
    {
        await tab.Page.GetByLabel("Aggregate id").FillAsync(id);
        await tab.Press("Look up");
    }

    private static Task<string> ColorOf(Tab tab, string selector) =>
        tab.Page.Locator(selector).EvaluateAsync<string>("cell => getComputedStyle(cell).backgroundColor");

    private static Task<int> Expect(Tab tab, string selector, int count) =>
        Polling.Until($"{count} of {selector}", () => tab.Page.Locator(selector).CountAsync(), found => found == count);

    /// <summary>Six nodes with 1,000 shards. Shard 777 has lost its majority, shard 12 is moving, and shard 5 is being merged.</summary>
    private static ShardsView LargeRegion()
    {
        var shards = Enumerable.Range(0, 1001).Select(number =>
        {
            var (isDown, isMoving) = (number == 777, number == 12);
            var members = Enumerable.Range(0, isMoving ? 4 : 3).Select(place => new ShardMemberView(
                $"n{((number + place) % 6) + 1}", Answers: true, Healthy: !isDown || place == 0, "Follower", 9,
                isDown && place > 0 ? "The journal has not answered for 1000 ms." : null, 0)).ToArray();
            return new ShardView(
                number, $"orders.{number}", number == 0 ? 0 : 1, isDown ? "unavailable" : "healthy", isDown ? null : members[0].Name, 2, 9,
                isMoving ? "n4" : null, isMoving ? "n1" : null,
                number == 0 ? null : new ShardLoad(number, 1, 10 * number, 9000 * number, number), members);
        });
        var nodes = Enumerable.Range(1, 6)
            .Select(node => new NodeView($"n{node}", $"akka.tcp://shop@node{node}:1", "", false, true, 500, 167));
        return new ShardsView("orders", "unavailable", new PlanView(1, false, true, [], [], [new(5, 6, 1)]), [.. nodes], [.. shards]);
    }

    private IActorRef StartRegion(int nodes)
    {
        var ports = FreePorts.Take(nodes);
        var members = string.Join(", ", ports.Select((port, node) => $"\"n{node + 1}=akka.tcp://shop@127.0.0.1:{port}\""));
        _systems.AddRange(ports.Select(port => ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
              persistence.journal.plugin = akka.persistence.journal.inmem
              persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
              smr.hand-over-timeout = 0 s
              smr.regions.orders { members = [{{members}}], shards = 4, group { allow-volatile-journal = on, request-timeout = 60 s } }
            }
            """).WithFallback(SmrDefaults.Config))));
        return _systems.ConvertAll(system => Smr.Get(system).StartAggregates("orders", Props.Create<Ledger>()))[0];
    }
}
