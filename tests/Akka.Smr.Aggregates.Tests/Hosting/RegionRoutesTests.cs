using System.Net;
using System.Text.Json.Nodes;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Tests.Dashboard;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

/// <summary>Tests the HTTP admin endpoints of a region.</summary>
[Trait("Category", "Slow")]
public sealed class RegionRoutesTests
{
    private const string LongTimeouts = "away-after = 10 m, replace-after = 20 m, growth.weigh-interval = 1 s";

    [Fact]
    public async Task Endpoints_pause_rebalancing_move_split_and_merge_shards_and_drain_a_node()
    {
        await using var nodes = new RegionNodes(initialNodes: 2, more: $"{LongTimeouts}, replicas = 1").StartInitialNodes();
        await using var site = await Serve(nodes);
        await nodes.Until("n1", plan => plan.IsFounded && !plan.IsMoving);

        Assert.True((bool)(await Change("hold", ""))["held"]!);
        var ofFirst = (await Settled())["groups"]!.AsArray().Last(group => (string?)group!["members"]![0] == "n1")!.GetElementIndex();
        var moving = await Change("move", $$"""{"group":{{ofFirst}},"from":"n1","to":"n2"}""");
        Assert.True((bool)moving["moving"]!);
        Assert.Equal(
            $$"""{"number":{{ofFirst}},"slices":256,"members":["n1"],"joining":"n2","leaving":"n1"}""",
            moving["groups"]![ofFirst]!.ToJsonString());
        await Settled();

        Assert.Equal(
            """[{"from":1,"to":2,"slices":256}]""", (await Change("merge", """{"shard":1,"into":2}"""))["handovers"]!.ToJsonString());
        await Settled();
        await Change("split", """{"shard":3}""");
        Assert.Equal([0, 128, 512, 128, 256], (await Settled())["groups"]!.AsArray().Select(group => (int)group!["slices"]!));
        Assert.Equal(
            [
                "shard", "slices", "aggregates", "bytes", "commands", "lacks_idle_core", "busy_percent", "is_saturated", "has_hot_slice",
                "session_bytes",
            ],
            (await site.Get("orders/load"))["shards"]![0]!.AsObject().Select(field => field.Key));

        Assert.True((bool)Second(await Change("dismiss", """{"node":"n2"}"""))["dismissed"]!);
        Assert.False((bool)Second(await Change("recall", """{"node":"n2"}"""))["dismissed"]!);
        Assert.InRange((int)Second(await Change("dismiss", """{"node":"n2"}"""))["groups"]!, 2, 5);
        await Change("release", "");

        // The coordinator group has a member on both nodes, and there is no third node to replace the drained one.
        var emptied = await Settled();
        Assert.Equal(1, (int)Second(emptied)["groups"]!);
        Assert.Equal([2, 1, 1, 1, 1], emptied["groups"]!.AsArray().Select(group => group!["members"]!.AsArray().Count));

        static JsonNode Second(JsonObject plan) => plan["nodes"]!.AsArray().Single(node => (string?)node!["name"] == "n2")!;

        Task<JsonObject> Change(string path, string body) => Answer(site.Change("orders", path, body), HttpStatusCode.OK);

        async Task<JsonObject> Settled()
        {
            await nodes.Until("n1", plan => plan is { IsFounded: true, IsMoving: false, Handovers: [] });
            return await site.Get("orders/plan");
        }
    }

    [Fact]
    public async Task Events_of_one_aggregate_come_in_pages_newest_first_and_as_lines_oldest_first()
    {
        await using var nodes = new RegionNodes(initialNodes: 1, more: LongTimeouts).StartInitialNodes();
        await using var site = await Serve(nodes);
        await nodes.Until("n1", plan => plan.IsFounded);
        foreach (var (id, number) in new[] { ("a b", 10), ("other", 11), ("a b", 20), ("a b", 30) })
            await nodes.Ask<int>("n1", id, new Add(number));

        var first = await site.Get("orders/aggregate/events?id=a%20b&limit=2");
        var second = await site.Get($"orders/aggregate/events?id=a%20b&limit=2&before={first["next"]}");
        var lines = await site.Http.GetStringAsync("orders/events?id=a%20b&last=2");

        Assert.Equal([30, 20, 10], new[] { first, second }.SelectMany(static page => page["events"]!.AsArray()).Select(NumberOf));
        Assert.Equal((null, false), ((long?)second["next"], (bool)second["is_truncated"]!));
        Assert.Equal(3, AggregateVersion.Parse((string)first["events"]![0]!["version"]!).Sequence);
        Assert.Equal([20, 30], lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => NumberOf(JsonNode.Parse(line))));
        Assert.Empty((await site.Get("orders/aggregate/events?id=unknown"))["events"]!.AsArray());
        await AssertError(site.Http.GetAsync("orders/aggregate/events?id=a&limit=201"), HttpStatusCode.BadRequest, "limit must be");
        await AssertError(site.Http.GetAsync("orders/aggregate/events"), HttpStatusCode.BadRequest, "id is missing");

        static int NumberOf(JsonNode? stored) => (int)stored!["event"]!["Number"]!;
    }

    [Fact]
    public async Task Invalid_request_returns_an_error_and_changes_nothing()
    {
        await using var nodes = new RegionNodes(initialNodes: 1, more: LongTimeouts).StartInitialNodes();
        await using var site = await Serve(nodes);
        var before = await nodes.Until("n1", plan => plan.IsFounded);

        await AssertError(
            site.Post("closed/admin/hold", "", "Smr-Change", "yes"), HttpStatusCode.Forbidden, "MapSmrRegion(...).RequireAuthorization(");
        await AssertError(site.Post("orders/admin/hold", ""), HttpStatusCode.BadRequest, "needs a token");
        await AssertError(site.Change("seats", "hold", ""), HttpStatusCode.NotFound, "was not started on this node");
        await AssertError(site.Change("orders", "split", "{"), HttpStatusCode.BadRequest, "is not JSON");
        await AssertError(site.Change("orders", "split", """{"shard":"one"}"""), HttpStatusCode.BadRequest, "shard must be a whole number");
        await AssertError(
            site.Change("orders", "split", """{"shard":4294967297}"""), HttpStatusCode.BadRequest, "shard must be the number of a group");
        await AssertError(
            site.Change("orders", "merge", """{"shard":1}"""), HttpStatusCode.BadRequest, "into must be the number of a group");
        await AssertError(site.Change("orders", "dismiss", "{}"), HttpStatusCode.BadRequest, "node must be the name of a node");
        await AssertError(site.Change("orders", "dismiss", """{"node":"n9"}"""), HttpStatusCode.Conflict, "has no node n9; it has n1");

        Assert.Equal(before.Version, (long)(await site.Get("orders/plan"))["version"]!);
    }

    [Fact]
    public async Task Node_without_replicas_serves_any_shard_and_shows_the_region_after_the_coordinator_is_gone()
    {
        await using var nodes = new RegionNodes(initialNodes: 1, later: 1, more: LongTimeouts).StartInitialNodes();
        nodes.StartProxy("n2");
        await using var site = await Site.Start(nodes.System("n2"));
        await Polling.Until("n2 has the plan", () => RegionExtension.Find(nodes.System("n2"), RegionNodes.Region)!.Plan.IsFounded);

        await Polling.Until("shard 3 has a leader", () => site.Get("smr/orders.3/members"), shard => (string?)shard["leader"] == "n1");
        await AssertError(site.Http.GetAsync("smr/orders.9/members"), HttpStatusCode.NotFound, "No group called orders.9");
        await AssertError(site.Http.GetAsync("smr/orders/members"), HttpStatusCode.NotFound, "orders is a region, not a group");

        await nodes.Kill("n1");

        var view = await site.Get("smr/regions/orders/shards");
        Assert.Equal(("unavailable", 5), ((string?)view["health"], view["shards"]!.AsArray().Count));
        Assert.False((bool)view["nodes"]![0]!["answers"]!);
    }

    private static async Task AssertError(Task<HttpResponseMessage> asked, HttpStatusCode status, string words)
    {
        var answer = await Answer(asked, status);
        Assert.Contains(words, (string?)(answer["detail"] ?? answer["error"]), StringComparison.Ordinal);
    }

    private static async Task<JsonObject> Answer(Task<HttpResponseMessage> asked, HttpStatusCode status)
    {
        using var response = await asked;
        var body = await response.Content.ReadFromJsonAsync<JsonObject>();
        Assert.True(status == response.StatusCode, $"{response.StatusCode}: {body}");
        return body!;
    }

    /// <summary>Waits for the first shard statistics, because no shard splits before them, and starts the web server.</summary>
    private static async Task<Site> Serve(RegionNodes nodes)
    {
        var region = Smr.Get(nodes.System("n1")).Region(RegionNodes.Region);
        await Polling.Until(
            "all shards are weighed", () => region.GetLoad(), load => load is { Value.Shards.Count: 4 }, RegionNodes.DefaultTimeout);
        return await Site.Start(nodes.System("n1"), app =>
        {
            app.MapSmrRegion("/orders", RegionNodes.Region).AllowAnonymousFullAccess();
            app.MapSmrRegion("/seats", "seats").AllowAnonymousFullAccess();
            app.MapSmrRegion("/closed", RegionNodes.Region);
        });
    }
}
