using System.Net;
using System.Text.Json.Nodes;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>One of three members is down, and an operator tries to remove a live one.</summary>
[Hazard(84)]
[Trait("Category", "Slow")]
public sealed class LiveMajorityTests : IAsyncLifetime
{
    private Nodes _nodes = null!;
    private Site _site = null!;

    private SmrClient Client => Smr.Get(_nodes["n1"]).Client("store");

    public async Task InitializeAsync()
    {
        _nodes = await Nodes.Bootstrap(3, settings: "smr.group.raft { election-timeout-min = 2 s, election-timeout-max = 3 s }");
        _site = await Site.Start(_nodes["n1"]);
        await _nodes.Stop("n3");

        // A new leader has had no response from n3, however recently it stopped.
        var term = (await Client.Status()).Term;
        await Polling.Until("n1 leads", () => Client.TransferLeadership("n1"), result => result.IsDone);
        await Polling.Until("n2 leads", () => Client.TransferLeadership("n2"), result => result.IsDone);
        await Polling.Until("n1 follows n2", () => Client.Status(), status => status.Leader == "n2" && status.Term > term);
    }

    public async Task DisposeAsync()
    {
        await _site.DisposeAsync();
        await _nodes.DisposeAsync();
    }

    [Fact]
    public async Task Removal_is_refused_unless_it_is_forced()
    {
        var refused = await Polling.Until(
            "it is refused", () => Client.RemoveMember("n1"), result => result.Rejection == SmrRejection.InvalidChange);
        Assert.Contains("Voters that do not respond: n3.", refused.Detail, StringComparison.Ordinal);

        var answer = await Polling.Until(
            "it is refused", () => _site.Change("smr/store", "members", """{"remove":"n1"}"""),
            answer => answer.StatusCode == HttpStatusCode.Conflict);
        Assert.Equal("no_live_majority", (string?)(await answer.Content.ReadFromJsonAsync<JsonObject>())!["error"]);
        var malformed = await _site.Change("smr/store", "members", """{"remove":"n1","force":"yes"}""");
        Assert.Contains("force must be true or false", await malformed.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        await Polling.Until("a command is done", () => Client.Execute<Text>(new Text("after")), result => result.IsDone);

        await _site.Change("smr/store", "members", """{"remove":"n1","force":true}""");
        await UntilRemovalHasStarted();
    }

    [BrowserFact]
    [Trait("Category", "Long")]
    public async Task Page_offers_to_force_a_refused_removal()
    {
        await using var tab = await Tab.Open();
        tab.Tolerate("Failed to load resource");
        await tab.Page.GotoAsync($"{_site.Url}smr#store");
        await tab.Press("Manage n1");
        await tab.Page.GetByText("Remove from the group").ClickAsync();
        await tab.Confirm("n1", "Remove");
        await tab.Shows("it would leave no live majority");

        await tab.Press("Force …");
        await tab.Shows("Stop the group store?");
        await tab.Confirm("store", "Force the change");

        await UntilRemovalHasStarted();
    }

    private async Task UntilRemovalHasStarted() => await Polling.Until(
        "the removal has started", () => Smr.Get(_nodes["n2"]).Client("store").Status(), status => status.IntendedMembers.Count == 2);
}
