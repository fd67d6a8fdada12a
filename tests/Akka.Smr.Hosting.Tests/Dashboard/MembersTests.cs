using System.Net;
using System.Text.Json.Nodes;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>Checks that a single node shows the state of the whole group.</summary>
[Trait("Category", "Slow")]
public sealed class MembersTests : IAsyncLifetime
{
    private Nodes _nodes = null!;

    public async Task InitializeAsync() => _nodes = await Nodes.Bootstrap(2, spare: 2);

    public async Task DisposeAsync() => await _nodes.DisposeAsync();

    [Fact]
    public async Task Proxy_only_node_shows_members_pending_changes_and_unresponsive_members()
    {
        await using var site = await Site.Start(_nodes.Start("n3", hasReplica: false));
        var view = await Until(site, "both answer", view => Members(view).Count(member => (bool)member["answers"]!) == 2);
        Assert.Equal(["n1", "n2"], Members(view).Select(member => (string?)member["name"]));
        Assert.Equal(("n3", 0), ((string?)view["node"], (int)view["may_fail"]!));
        Assert.Null((string?)(await site.Get("smr/groups"))["groups"]![0]!["role"]);

        // A stopped learner cannot catch up, so its promotion stays pending.
        _nodes.Start("n4");
        await Polling.Until(
            "n4 is added", () =>
                site.Change("smr/store", "members", $$$"""{"add":{"name":"n4","address":"{{{_nodes.AddressOf("n4")}}}"}}"""), answer =>
                    answer.IsSuccessStatusCode);
        await _nodes.Stop("n4");
        var promotion = site.Change("smr/store", "members", """{"promote":"n4"}""");
        view = await Until(site, "n4 is to be a voter", view => Members(view).Any(member => (string?)member["becomes"] == "voter"));
        Assert.Equal(("n4", "learner"), ((string?)Members(view)[^1]["name"], (string?)Members(view)[^1]["kind"]));

        await _nodes.Stop("n2");
        view = await Until(site, "nobody leads", view => view["leader"] is null);
        Assert.Equal(-1, (int)view["may_fail"]!);
        Assert.Equal([true, false, false], Members(view).Select(member => (bool)member["answers"]!));
        Assert.True((long)Members(view)[1]["silent_ms"]! > 0);
        Assert.False((await promotion).IsSuccessStatusCode);

        await using var beside = await Site.Start(_nodes["n1"]);
        var refused = await beside.Change("smr/store", "transfer", "{}");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        Assert.Contains(
            "The group has no leader. Make sure that a majority of its members are running",
            await refused.Content.ReadAsStringAsync(),
            StringComparison.Ordinal);
    }

    private static JsonObject[] Members(JsonObject view) => [.. view["members"]!.AsArray().Select(member => member!.AsObject())];

    private static Task<JsonObject> Until(Site site, string expected, Predicate<JsonObject> condition) =>
        Polling.Until(expected, () => site.Get("smr/store/members"), condition);
}
