using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Cli.Commands;
using Akka.Smr.Cli.Output;
using Akka.Smr.Hosting;
using Akka.Smr.Persistence.Hosting;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests that the zone options of Akka.Hosting reach the replicas, and from there the HTTP API and the tool.</summary>
[Trait("Category", "Slow")]
public sealed class ZoneStatusTests
{
    [Fact]
    public async Task Status_shows_the_zones_and_a_leader_zone_that_no_member_has()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddAkka("zones", static akka => akka
            .AddHocon("akka { loglevel = OFF, smr.node-name = n1 }", HoconAddMode.Prepend)
            .WithSmrZone("east")
            .WithReplicatedActor<WarningTests.Notebook>("near", static options => (options.InMemory, options.LeaderZone) = (true, "east"))
            .WithReplicatedActor<ZoneStatusTests>(
                "far", Props.Create<WarningTests.Notebook>(), new ReplicatedActorOptions { InMemory = true, LeaderZone = "west" })
            .WithAggregates<WarningTests.Diary>(
                "diaries", configure: static options => (options.InMemory, options.LeaderZone) = (true, "east")));
        await using var app = builder.Build();
        app.MapSmr().RequireBearerToken(DepotApp.Token);
        await app.StartAsync();
        var smr = new Tool($"{app.Urls.First()}/smr");

        await Shows("near", "Leaders prefer the zone east.");
        await Shows("near", "Zone");
        await Shows("far", "leader-zone = \"west\" has no effect");
        await Shows("diaries.1", "Leaders prefer the zone east.");
        Assert.Equal("east", (string?)(await smr.Json("status far"))["members"]![0]!["said"]!["zone"]);
        await app.StopAsync();

        Task Shows(string name, string text) =>
            Polling.Until($"{name} shows {text}", () => smr.Run($"status {name}"), run => run.Out.Contains(text, StringComparison.Ordinal));
    }

    [Fact]
    public void Options_for_faster_writes_become_settings()
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "zones")
            .WithReplicatedActor<WarningTests.Notebook>(
                "notes", static options => (options.FollowerReplies, options.CommitQuorum, options.ComputeThreads) = (true, 2, 4))
            .WithAggregates<WarningTests.Diary>("diaries", configure: static options => options.FollowerReplies = true)
            .WithReplicatedJournal(static options => (options.FollowerReplies, options.CommitQuorum) = (true, 3));
        string[] keys =
        [
            "groups.notes.follower-replies", "groups.notes.commit-quorum", "groups.notes.compute-threads",
            "regions.diaries.group.follower-replies", "groups.journal.follower-replies", "groups.journal.commit-quorum",
        ];

        Assert.Equal(["on", "2", "4", "on", "on", "3"], keys.Select(key => akka.Configuration.Value.GetString($"akka.smr.{key}")));
    }

    [Fact]
    public void Status_shows_both_quorums_even_without_a_leader()
    {
        using var text = new StringWriter();
        var view = JsonNode.Parse("""{"commit_quorum":2,"election_quorum":4,"members":[{"name":"n1"}]}""")!;

        GroupHealth.Print(new Printer(new Terminal(TextReader.Null, text, text, static _ => null), isJson: false), view);

        Assert.Contains("A write needs 2 voters, and an election 4.", text.ToString(), StringComparison.Ordinal);
    }
}
