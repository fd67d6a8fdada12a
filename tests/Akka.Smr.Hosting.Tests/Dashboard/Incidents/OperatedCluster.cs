using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard.Incidents;

[CollectionDefinition(nameof(OperatedCluster))]
public sealed class OperatedClusterTests : ICollectionFixture<OperatedCluster>;

/// <summary>
/// The group "store" on three nodes, and the region "orders" on those and a fourth. The subscriber "mails" runs on n1 only. Every test must
/// leave them healthy, and the rebalancing paused.
/// </summary>
public sealed class OperatedCluster : IAsyncLifetime
{
    private const string Settings = """
        smr.hand-over-timeout = 0 s
        smr.projections.takeover-after = 1 s
        smr.group { request-timeout = 60 s, raft { election-timeout-min = 3 s, election-timeout-max = 4 s } }
        smr.regions.orders.members = ${akka.smr.groups.store.members}
        smr.regions.orders { shards = 2, group { allow-volatile-journal = on, request-timeout = 60 s } }
        """;

    private string _overview = "";
    private string _group = "";

    internal Nodes Nodes { get; private set; } = null!;

    internal Site Site { get; private set; } = null!;

    internal Mails Mailer { get; } = new();

    internal Smr Node => Smr.Get(Nodes["n1"]);

    /// <summary>A copy of a real answer for the overview, from a time when everything was healthy.</summary>
    internal JsonNode HealthyOverview => JsonNode.Parse(_overview)!;

    /// <summary>The same for the group "store".</summary>
    internal JsonNode HealthyGroup => JsonNode.Parse(_group)!;

    public async Task InitializeAsync()
    {
        if (BrowserFactAttribute.Browser is null)
            return;
        Nodes = await Nodes.Bootstrap(3, spare: 1, Settings);
        foreach (var name in new[] { "n1", "n2", "n3" })
            Smr.Get(Nodes[name]).StartAggregates("orders", Props.Create<Order>());
        await Polling.Until("a plan", () => Node.Region("orders").Plan(), static plan => plan.Value?.Slices.Count > 0);
        await Polling.Until("a pause", () => Node.Region("orders").PauseRebalancing(), static paused => paused.IsDone);
        Smr.Get(Nodes.Start("n4", hasReplica: false)).StartAggregates("orders", Props.Create<Order>());
        _ = Node.RunSubscriber("orders", Mailer);
        Site = await Site.Start(Nodes["n1"]);
        var overview = await Polling.Until("everything is healthy", () => Site.Get("smr/overview?shards=true"), static view =>
            IsTolerant(view["groups"]![0]) && view["regions"]![0]!["survey"] is var region && IsTolerant(region)
            && region!["nodes"]!.AsArray().Count == 4 && (string?)view["projections"]![0]!["state"] == "running");
        (_overview, _group) = (overview.ToJsonString(), overview["groups"]![0]!.ToJsonString());

        static bool IsTolerant(JsonNode? view) => (string?)view!["health"] == "healthy" && (int?)view["may_fail"] == 1;
    }

    public async Task DisposeAsync()
    {
        if (Site is not null)
            await Site.DisposeAsync();
        if (Nodes is not null)
            await Nodes.DisposeAsync();
    }

    internal async Task Place(string id, long amount) => Assert.True(
        (await Node.Aggregates("orders").Execute<long>(id, new Add(amount), new() { Metadata = { ["user"] = "clerk" } })).IsDone);

    /// <summary>Opens the overview, or a group, with the node's real answers.</summary>
    internal async Task<Tab> Open(string group = "", int width = 1280)
    {
        var tab = await Tab.Open(width);
        await tab.Page.GotoAsync($"{Site.Url}smr#{group}");
        return tab;
    }

    /// <summary>Opens the overview, or a group, whose polls get the current content of an answer.</summary>
    internal async Task<Tab> OpenWith(JsonNode answer, string group = "", int width = 1280)
    {
        var tab = await Tab.Open(width);
        await tab.Page.Clock.InstallAsync();
        await tab.Answer(group.Length > 0 ? $"**/smr/{group}/members" : "**/smr/overview?*", answer);
        await tab.Page.GotoAsync($"{Site.Url}smr#{group}");
        await tab.Shows("Live");
        return tab;
    }
}

public sealed record Add(long Amount);

public sealed record Added(long Amount);

public sealed class Order : Aggregate<long>
{
    public Order()
    {
        Command<Add>((_, add) => Persist(new Added(add.Amount)).Reply(static total => total));
        Event<Added>(static (total, added) => total + added.Amount);
    }
}

/// <summary>A subscriber that fails for a negative amount while it is broken.</summary>
internal sealed class Mails() : EventSubscriber("mails", StartAt.Beginning)
{
    public bool IsBroken { get; set; }

    public ConcurrentQueue<string> Sent { get; } = [];

    public override Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
    {
        if (IsBroken && events.FirstOrDefault(static each => each.Event is Added { Amount: < 0 }) is { } invalid)
            throw new FormatException($"The order {invalid.AggregateId} is invalid.");
        foreach (var each in events)
            Sent.Enqueue(each.AggregateId);
        return Task.CompletedTask;
    }
}
