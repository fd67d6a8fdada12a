using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Three nodes in this process. Each shard has one replica, so that replicas can move between the nodes.</summary>
public sealed class ThreeNodes : IAsyncLifetime
{
    internal DepotCluster Cluster { get; } = new("""
        akka.smr.regions.orders { replicas = 1, away-after = 10 m, group.request-timeout = 1 m }
        akka.smr.groups.accounts.request-timeout = 1 m
        """);

    public async Task InitializeAsync()
    {
        for (var node = 1; node <= 3; node++)
            await Cluster.StartHost(node);
        await Cluster.Through(1).Json("status --wait");
        await Cluster.Through(1).Json("region pause-rebalancing orders");
    }

    public async Task DisposeAsync() => await Cluster.DisposeAsync();
}

/// <summary>Tests the commands that use the HTTP API of a node.</summary>
[Trait("Category", "Slow")]
public sealed class RunningNodeTests(ThreeNodes nodes) : IClassFixture<ThreeNodes>
{
    private readonly DepotCluster _cluster = nodes.Cluster;
    private readonly Tool _smr = nodes.Cluster.Through(1);

    [Fact]
    public async Task Status_lists_a_region_once_and_shows_its_shards_by_name()
    {
        var all = (await _smr.Run("status --wait")).Expect(ExitCode.Success);
        Assert.Contains("Feature level: ", all.Lines[3], StringComparison.Ordinal);
        Assert.Matches(@"^accounts +group +healthy +n\d +3 of 3", all.Lines[1]);
        Assert.Matches(@"^orders +region +healthy +- +3 of 3", all.Lines[2]);

        (await _smr.Run("status orders --wait")).Expect(ExitCode.Success, "Region orders is healthy. Rebalancing is paused.");
        (await _smr.Run("status orders.1 --wait")).Expect(ExitCode.Success, "Group orders.1 is healthy.");
        (await _smr.Run("status seats")).Expect(ExitCode.Refused, "choose one of accounts, orders");
    }

    [Fact]
    public async Task Scrub_checks_the_replicas_of_a_group_or_of_a_region()
    {
        var group = await Polling.Until("n2 is scrubbed", () => _smr.Run("scrub accounts --on n2"), static run => run.Code == 0);
        Assert.Matches(@"^accounts +n2 +[\d.,]+ \w+ +intact", Assert.Single(group.Lines[1..]));

        var region = await Polling.Until("the region is scrubbed", () => _smr.Run("scrub orders"), static run => run.Code == 0);
        region.Expect(ExitCode.Success, "orders.0");
        (await _smr.Run("scrub accounts --on n9")).Expect(ExitCode.Refused, "No member is called n9");
    }

    [Fact]
    public async Task Token_comes_from_the_variable_a_file_or_the_command_line()
    {
        var (anonymous, file) = (_smr with { Token = null }, Path.Combine(_cluster.Folder, "token"));
        await File.WriteAllTextAsync(file, $"{_smr.Token}\n");

        (await anonymous.Run("region plan orders")).Expect(ExitCode.Denied, "SMR_TOKEN");
        (await _smr.Run("region plan orders --token wrong")).Expect(ExitCode.Denied);
        (await anonymous.Run("region plan orders --token-file", file)).Expect(ExitCode.Success, "0 (plan)");
        (await _smr.Run($"status --url {_smr.Url![..^"/smr".Length]}")).Expect(ExitCode.Refused, "such as /smr");
    }

    [Fact]
    public async Task Transfer_and_snapshot_act_on_the_named_member()
    {
        await Polling.Until(
            "the transfer is done", () => _smr.Run("transfer accounts --to n2"), static run => run.Code == ExitCode.Success);
        (await _smr.Run("transfer accounts --to n9")).Expect(ExitCode.Refused, "n9");
        var index = await _cluster.Execute(3, "accounts/add/1");

        await Polling.Until(
            "n3 has a snapshot",
            async () =>
            {
                await _smr.Json("snapshot accounts --on n3");
                return (await _smr.Json("members list accounts")).Items("members")[2]["said"].Number("snapshot_index");
            },
            snapshot => snapshot >= index);
        (await _smr.Run("snapshot accounts --on n9")).Expect(ExitCode.Refused, "No member is called n9");
    }

    [Fact]
    public async Task Member_that_has_not_diverged_keeps_its_state_and_cannot_impose_it()
    {
        await Polling.Until("n2 answers", () => _smr.Run("diverged replace-state accounts n2"), static run => run.Code == ExitCode.Success);
        (await _smr.Run("diverged accept-results accounts n2")).Expect(ExitCode.NotConfirmed, "changes acknowledged data");
        (await _smr.Run("diverged accept-results accounts n2 --yes")).Expect(ExitCode.Refused, "diverged");
        (await _smr.Run("diverged replace-state accounts n9")).Expect(ExitCode.Refused, "No member is called n9");
    }

    [Fact]
    public async Task Working_replica_is_not_discarded_and_has_no_lost_events()
    {
        var members = (await _smr.Json("members list accounts")).Items("members");
        var command = $"discard replica accounts {members[1].Text("address")}";

        (await _smr.Run(command)).Expect(ExitCode.NotConfirmed, "Copy its storage first");
        (await _smr.Run($"{command} --yes")).Expect(ExitCode.Refused, "no recovery or promotion has superseded it");
        (await _smr.Run("discard replicas orders n1")).Expect(ExitCode.NotConfirmed, "Copy its storage first");
        (await _smr.Run("discard replicas orders n9 --yes")).Expect(ExitCode.Refused, "no such node");
        (await _smr.Run("discard replicas orders n1 --yes")).Expect(ExitCode.Success, "Discarded: 0.");
        await Polling.Until(
            "all members answer", () => _smr.Run("discard lost-events accounts --yes"), static run => run.Code == ExitCode.Success);
    }

    [Fact]
    public async Task Member_is_added_and_promoted_and_is_removed_only_after_confirmation()
    {
        await _cluster.StartHost(4, "akka.smr.groups.accounts.bootstrap = join");
        await _smr.Json($"members add accounts n4 {_cluster.AddressOf(4)} --kind learner");
        await _smr.Json("members promote accounts n4");
        await _smr.Json("status accounts --wait");
        (await _smr.Run($"members add accounts n4 {_cluster.AddressOf(4)} --kind learner")).Expect(ExitCode.Refused, "as a voter");
        var replaced = await Polling.Until(
            "n4 answers", () => _smr.Run("members replace accounts n4 --yes"), static run => run.Code != ExitCode.Unavailable);
        replaced.Expect(ExitCode.Refused, "n4 is healthy");

        (await _smr.Run("members remove accounts n4")).Expect(ExitCode.NotConfirmed, "add --yes");
        (await (_smr with { Typed = "y" }).Run("members remove accounts n4")).Expect(ExitCode.NotConfirmed, "leaves 3 members");
        Assert.Equal(4, (await _smr.Json("members list accounts")).Items("members").Count);
        (await (_smr with { Typed = "yes" }).Run("members remove accounts n4")).Expect(ExitCode.Success, "Removed n4");
        await Polling.Until("n4 is gone", () => _smr.Json("members list accounts"), static view => view.Items("members").Count == 3);
        (await _smr.Run("members remove accounts n4 --yes")).Expect(ExitCode.Refused, "it has n1, n2, n3");
    }

    [Fact]
    public async Task Commit_quorum_is_changed_after_confirmation_and_shown_in_the_status()
    {
        (await _smr.Run("members commit-quorum accounts 2")).Expect(ExitCode.NotConfirmed, "can lose acknowledged writes");
        (await _smr.Run("members commit-quorum accounts 1 --yes")).Expect(ExitCode.Refused, "at least 2");

        await Polling.Until(
            "it is changed", () => _smr.Run("members commit-quorum accounts 2 --yes"), static run => run.Code == ExitCode.Success);

        await Polling.Until(
            "the status shows it", () => _smr.Run("status accounts"),
            static run => run.Out.Contains("A write needs 2 voters, and an election 2.", StringComparison.Ordinal));
        (await _smr.Run("members commit-quorum accounts 0 --yes")).Expect(ExitCode.Success, "needs a majority");
    }

    [Fact]
    public async Task Region_commands_wait_until_a_move_split_merge_or_drain_is_complete()
    {
        var from = Shard(await _smr.Json("region plan orders"), 1).Texts("members").Single();
        var to = from == "n2" ? "n3" : "n2";
        Assert.Equal([to], Shard(await _smr.Json($"region move orders 1 {from} {to} --wait"), 1).Texts("members"));

        Assert.Equal([0, 0, 1024], SlicesOf(await _smr.Json("region merge orders 1 2 --wait")));
        await Polling.Until(
            "shard 2 is weighed", () => _smr.Run("region split orders 2 --wait"), static run => run.Code == ExitCode.Success);
        Assert.Equal([0, 512, 512], SlicesOf(await _smr.Json("region plan orders")));
        (await _smr.Run("region split orders 9")).Expect(ExitCode.Refused);

        (await _smr.Run($"region drain orders {to} --wait --timeout 1")).Expect(ExitCode.Unknown, "resume-rebalancing orders");
        Assert.DoesNotContain((await _smr.Json($"region undrain orders {to}")).Items("nodes"), static node => node.Is("dismissed"));

        static JsonNode Shard(JsonNode plan, int number) => plan.Items("groups")[number];

        static IEnumerable<long> SlicesOf(JsonNode plan) => plan.Items("groups").Select(static group => group.Number("slices")!.Value);
    }

    [Fact]
    public async Task Decisions_report_that_handlers_may_change()
    {
        await Polling.Until("the shards' switch", () => _smr.Run("region decisions orders"), static run => run.Code == ExitCode.Success);

        Assert.True((await _smr.Json("region decisions orders")).Is("handlers_may_change"));
        (await _smr.Run("region decisions orders")).Expect(ExitCode.Success, "Command handlers may change.");
    }

    [Fact]
    public async Task Aggregate_shows_its_state_and_timers()
    {
        const string Id = "@a&b \u001b[31m[x]";
        var path = $"orders/{Uri.EscapeDataString(Id)}";
        await _cluster.Execute(2, $"{path}/add/5");
        await _cluster.Execute(3, $"{path}/add/7");
        await _cluster.Execute(3, $"{path}/remind/2");

        var view = await _smr.Json("aggregate orders", Id);

        Assert.Equal((Id, 2, "Bank.Depot.History"), (view.Text("id"), view.Number("sequence"), view.Text("type")));
        Assert.Equal("""{"Numbers":[5,7],"Ballast":""}""", view["state"]!.ToJsonString());
        Assert.Equal("reminder", view.Items("timers").Single().Text("key"));
        Assert.InRange(TimeSpan.FromMilliseconds(view.Items("timers")[0].Number("due_in_ms")!.Value).TotalHours, 1.5, 2);
        Assert.DoesNotContain('\u001b', (await _smr.Run("aggregate orders", Id)).Expect(ExitCode.Success, "[31m[x]").Out);
        (await _smr.Run("aggregate orders unknown")).Expect(ExitCode.Refused, "has no aggregate unknown");
    }

    [Theory]
    [InlineData("accounts", "accounts")]
    [InlineData("orders", "orders/tail")]
    public async Task Events_end_with_the_last_one_unless_they_are_followed(string name, string path)
    {
        var filter = name == "orders" ? "--id tail" : "";
        for (var number = 1; number <= 3; number++)
            await _cluster.Execute(2, $"{path}/add/{number}");

        var lastTwo = await Events($"events {name} --last 2 {filter}");
        Assert.Equal([2, 3], lastTwo.Select(NumberOf));
        var position = $"{lastTwo[0]["shard"]}:{lastTwo[0]["position"]}".TrimStart(':');
        Assert.Equal([3], (await Events($"events {name} --after {position} {filter}")).Select(NumberOf));
        Assert.Empty(await Events($"events {name} --last 0"));
        (await _smr.Run($"events {name} --after {position}000000")).Expect(ExitCode.Refused, "last event");

        using var stop = new CancellationTokenSource();
        using var output = new LineQueue();
        var following = _smr.Run($"events {name} --last 1 --follow {filter}".Trim().Split(' '), output, stop.Token);
        await Polling.Until("the last event is printed", () => output.Lines.Count == 1);
        await _cluster.Execute(3, $"{path}/add/4");
        await Polling.Until("the new event is printed", () => output.Lines.Count == 2);
        await stop.CancelAsync();
        (await following).Expect(ExitCode.Success);
        Assert.EndsWith("""Added {"Number":4}""", output.Lines.Last(), StringComparison.Ordinal);

        static long NumberOf(JsonNode line) => line["event"].Number("Number")!.Value;

        async Task<JsonNode[]> Events(string line) =>
            [.. (await _smr.Run($"{line} --json")).Expect(ExitCode.Success).Lines.Select(static text => JsonNode.Parse(text)!)];
    }

    [Theory]
    [InlineData("accounts")]
    [InlineData("orders")]
    public async Task Recovery_is_refused_while_there_is_a_majority(string name)
    {
        (await _smr.Run($"survivors {name}")).Expect(ExitCode.Success, "needs no recovery");
        (await _smr.Run($"survivors {name} --address nowhere")).Expect(ExitCode.Refused, "is not an address");
        (await _smr.Run($"recover {name} --yes")).Expect(ExitCode.Refused, "Nothing was changed.");
    }

    [Fact]
    public async Task Backup_of_all_holds_the_groups_and_regions_and_names_what_was_left_out()
    {
        var file = Path.Combine(_cluster.Folder, "all.backup");

        var all = await _smr.Json("backup --all --output", file);
        var partial = await _smr.Run("backup --all --except accounts --yes --output", file);

        Assert.Equal(["orders"], all.Texts("regions"));
        Assert.Contains("accounts", all.Items("groups").Select(static group => group.Text("group")));
        partial.Expect(ExitCode.Success, "Left out on request, or not deployed: accounts");
        (await _smr.Run("backup orders --yes --output", file)).Expect(ExitCode.Refused, "is a backup of the cluster");
    }

    [Fact]
    public async Task Retiring_a_region_needs_confirmation_and_not_the_region()
    {
        (await _smr.Run("region retire coupons")).Expect(ExitCode.NotConfirmed);
        (await _smr.Run("region retire coupons --accept-open-transactions --yes")).Expect(ExitCode.Success, "Nothing was changed");
    }

    [Fact]
    public async Task Backup_is_verified_readable_offline_and_replaces_only_a_backup()
    {
        var file = Path.Combine(_cluster.Folder, "accounts.backup");
        var index = await _cluster.Execute(1, "accounts/add/77");
        await File.WriteAllTextAsync(file, "notes");
        (await _smr.Run("backup accounts --yes --output", file)).Expect(ExitCode.Refused, "is not a backup");
        File.Delete(file);

        var backup = await _smr.Json("backup accounts --output", file);

        Assert.InRange(backup.Items("groups").Single().Number("index")!.Value, index, long.MaxValue);
        Assert.Equal(backup.ToJsonString(), (await _smr.Json("inspect", file)).ToJsonString());
        (await _smr.Run($"entries --from {index} --to {index}", file)).Expect(ExitCode.Success, "77");
        (await _smr.Run("verify", file)).Expect(ExitCode.Success, "intact");
        (await _smr.Run("backup accounts --output", file)).Expect(ExitCode.NotConfirmed);
        (await _smr.Run("backup orders --yes --output", file)).Expect(ExitCode.Refused, "is a backup of the group accounts");
        (await _smr.Run("backup accounts --output -")).Expect(ExitCode.Usage, "must name a file");
        Assert.Empty(Directory.GetFiles(_cluster.Folder, "*.part"));

        var bytes = await File.ReadAllBytesAsync(file);
        bytes[bytes.Length / 4] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);
        (await _smr.Run("verify", file)).Expect(ExitCode.Unhealthy);
    }

    private sealed class LineQueue : StringWriter
    {
        public ConcurrentQueue<string?> Lines { get; } = new();

        public override void WriteLine(string? value) => Lines.Enqueue(value);
    }
}
