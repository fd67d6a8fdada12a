using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Commands;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests;

/// <summary>
/// Follows each runbook of the manual with nodes that are processes. Every operator's action is the next command of the runbook, run as a
/// process of the tool. The tests themselves only start and kill nodes, delete their folders, send the application's commands, and check.
/// </summary>
[Collection(TestCollections.Processes)]
[Trait("Category", "Slow")]
[SuppressMessage("Design", "CA1001", Justification = "The test runner calls DisposeAsync.")]
public sealed class RunbookTests(ITestOutputHelper output) : IAsyncLifetime
{
    // A node reports its lost replicas after twice this time.
    private const string FastRepair = "akka.smr.regions.orders.away-after = 2 s";

    // Small commands make a split take many steps. An inspection waits one request timeout for the nodes that are down.
    private readonly DepotCluster _cluster = new("""
        akka.smr.regions.orders { away-after = 10 m, group { max-command-bytes = 4 KiB, request-timeout = 5 s } }
        akka.smr.groups.accounts.request-timeout = 5 s
        """);

    private Tool Smr => _cluster.Through(1);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        foreach (var line in _cluster.Log.TakeLast(200))
            output.WriteLine(line);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Lost_disk_is_replaced_under_load_and_the_new_member_has_everything()
    {
        var runbook = Follow("A disk is lost");
        await using var load = await StartUnderLoad(FastRepair);
        await load.Progress();
        await _cluster.Kill(3);
        _cluster.LoseDisks(3);

        var status = (await runbook.Next("smr status")).Expect(ExitCode.Unhealthy).Json;
        Assert.False(status.Items("groups").Single().Items("members")[2].Is("answers"));
        _cluster.StartProcess(3, runbook.Hocon + FastRepair);
        await Polling.Until(
            "n3 has started", () => Smr.Json("members list accounts"), static view => view.Items("members")[2].Is("answers"));
        await runbook.Done("smr members replace accounts n3");
        await runbook.Done("smr status --wait");
        runbook.AssertComplete();
        await load.Progress();
        await load.Stop();

        // Without n1, every quorum includes the new member.
        await _cluster.Kill(1);
        AssertEachOnce(load.Acknowledged(Load.Group), await _cluster.Accounts(3));
        foreach (var id in Load.Ids)
            AssertEachOnce(load.Acknowledged(id), NumbersOf(await Aggregate(3, id)));

        var file = Path.Combine(_cluster.Folder, "without-n1.backup");
        var backup = await Polling.Until(
            "a backup is saved", () => _cluster.Through(3).Run("backup --all --output", file), _ => File.Exists(file));
        backup.Expect(ExitCode.Unhealthy, "these nodes did not answer");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Lost_majority_is_recovered_with_everything_up_to_the_announced_indexes()
    {
        var runbook = Follow("A majority is lost");
        await using var load = await StartUnderLoad(FastRepair);
        await load.Progress();
        await _cluster.Kill(2, 3);
        await load.Stop();
        _cluster.LoseDisks(2, 3);

        var status = (await runbook.Next("smr status")).Expect(ExitCode.Unhealthy).Json;
        Assert.All(status.Items("groups").Concat(status.Items("regions")), static view => Assert.Equal("unavailable", view.Text("health")));
        _cluster.StartProcess(2, runbook.Hocon + FastRepair);
        _cluster.StartProcess(3, runbook.Hocon + FastRepair);
        await Polling.Until(
            "n2 and n3 have started",
            () => Smr.Json("members list accounts"),
            static view => view.Items("members").TrueForAll(static member => member.Is("answers")));
        Assert.Equal("n1", (await runbook.Done("smr survivors accounts")).Text("source"));
        Assert.True((await runbook.Done("smr survivors orders")).Is("needs_recovery"));
        (await Smr.Run("recover accounts")).Expect(ExitCode.NotConfirmed, "continues from the log of n1");
        var group = await runbook.Done("smr recover accounts");
        var region = await runbook.Done("smr recover orders");
        Assert.Contains(
            $"up to index {group.Number("recovered_index")} of term {group.Number("recovered_term")}.",
            ForPeople(Target.Group("accounts"), group),
            StringComparison.Ordinal);
        Assert.Matches(
            $@"\n2 +recovered +{region.Items("shards")[1].Number("recovered_index")} +[1-9]", ForPeople(Target.Region("orders"), region));
        await runbook.Done("smr status --wait");
        await runbook.Done("smr resume accounts");
        await runbook.Done("smr resume orders");
        await runbook.Done("smr backup --all --output cluster.backup");
        runbook.AssertComplete();

        // The survivor is no longer needed. No shard has split, so an acknowledged index is one of its shard's log.
        await _cluster.Kill(1);
        AssertEachOnce(load.Acknowledged(Load.Group, upTo: group.Number("recovered_index")!.Value), await _cluster.Accounts(2));
        foreach (var id in Load.Ids)
        {
            var aggregate = await Aggregate(2, id);
            var shard = region.Items("shards").Single(each => each.Number("shard") == aggregate.Number("shard"));
            Assert.Equal("recovered", shard.Text("outcome"));
            AssertEachOnce(load.Acknowledged(id, upTo: shard.Number("recovered_index")!.Value), NumbersOf(aggregate));
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Backup_taken_under_load_during_a_split_restores_everything_up_to_the_announced_positions_on_two_nodes()
    {
        var (backups, runbook) = (Follow("Take backups"), Follow("All nodes are lost"));
        await using var load = await StartUnderLoad("");
        await load.Progress();
        var beforeBackup = Load.Ids.Append(Load.Group).ToDictionary(static id => id, id => load.Acknowledged(id));
        await BackUpDuringASplit(backups);
        backups.AssertComplete();
        await load.Progress();
        await load.Stop();
        var history = await Events();
        await _cluster.Kill(1, 2, 3);
        _cluster.LoseDisks(1, 2, 3);

        var parts = (await runbook.Done("smr verify cluster.backup")).Items("groups");
        var group = parts.Single(static part => part.Text("group") == "accounts");
        _cluster.InitialMembers = 2;
        for (var node = 1; node <= 2; node++)
            _cluster.StartProcess(node, runbook.Hocon);
        await runbook.Done("smr status --wait");
        await runbook.Done("smr restored cluster.backup");
        await runbook.Done("smr resume");
        runbook.AssertComplete();

        var accounts = await _cluster.Accounts(2);
        AssertEachOnce(beforeBackup[Load.Group].Union(load.Acknowledged(Load.Group, upTo: group.Number("index")!.Value)), accounts);
        Assert.Empty(
            load.Acknowledged(Load.Group).Except(load.Acknowledged(Load.Group, upTo: group.Number("index")!.Value)).Intersect(accounts));

        // The index of an aggregate that has moved is not one of its shard's log, so the old region's events give the positions.
        var ends = parts.ToDictionary(static shard => shard.Text("group")!, static shard => shard.Number("last_event"));
        var covered = history.FindAll(line => line.Number("position") <= ends[$"orders.{line.Number("shard")}"]);
        Assert.InRange(covered.Count, 1, history.Count - 1);
        await Polling.Until(
            "the split is complete", () => Smr.Json("region plan orders"), static plan => plan.Items("handovers").Count == 0);
        var restored = await Events();
        await _cluster.Execute(1, "accounts/add/0");
        var latest = (await Eventually(2, "events accounts --last 3")).Lines.Select(static line => JsonNode.Parse(line)!["event"]);
        Assert.Equal([accounts[^2], accounts[^1], 0], latest.Select(static added => (int)added!["Number"]!));
        foreach (var id in Load.Ids)
        {
            AssertEachOnce(load.Acknowledged(id), AddedTo(id, history));
            AssertEachOnce(beforeBackup[id], AddedTo(id, covered));

            // The backup's last entries may publish events after the announced one.
            var numbers = NumbersOf(await Aggregate(2, id));
            Assert.InRange(numbers.Count, AddedTo(id, covered).Count, AddedTo(id, history).Count - 1);
            Assert.Equal(AddedTo(id, history).Take(numbers.Count), numbers);
            Assert.Equal(numbers, AddedTo(id, restored));
        }
    }

    private static void AssertEachOnce(IEnumerable<int> acknowledged, IReadOnlyList<int> present)
    {
        Assert.NotEmpty(acknowledged);
        Assert.Empty(acknowledged.Except(present));
        Assert.Equal(present.Distinct(), present);
    }

    /// <summary>Returns what the tool prints for a recovery without <c>--json</c>.</summary>
    private static string ForPeople(Target target, JsonNode report)
    {
        using var text = new StringWriter();
        RecoveryTables.PrintReport(new Printer(new Terminal(TextReader.Null, text, text, static _ => null), isJson: false), target, report);
        return text.ToString();
    }

    private static List<int> NumbersOf(JsonNode aggregate) => aggregate["state"].Items("Numbers").ConvertAll(static number => (int)number);

    private static List<int> AddedTo(string id, List<JsonNode> events) =>
        [.. events.Where(line => line.Text("aggregate") == id).Select(static line => (int)line["event"]!["Number"]!)];

    private async Task<Load> StartUnderLoad(string hocon)
    {
        for (var node = 1; node <= 3; node++)
            _cluster.StartProcess(node, hocon);
        await Smr.Json($"status --wait --timeout {Polling.DefaultTimeout.TotalSeconds}");
        return new Load(_cluster);
    }

    private Runbook Follow(string heading) => new(heading, Smr, _cluster.Folder, output);

    private async Task<Outcome> Eventually(int node, string line) =>
        await Polling.Until(line, () => _cluster.Through(node).Run($"{line} --json"), static run => run.Code == ExitCode.Success);

    private async Task<JsonNode> Aggregate(int node, string id) => (await Eventually(node, $"aggregate orders {id}")).Json;

    private async Task<List<JsonNode>> Events() =>
        [.. (await Eventually(1, "events orders")).Lines.Select(static line => JsonNode.Parse(line)!)];

    /// <summary>Repeats the backup with more data to move, until a split has started before it and has not ended after it.</summary>
    private async Task BackUpDuringASplit(Runbook backups)
    {
        const string Command = "smr backup --all --output cluster.backup";
        for (var attempt = 0; ; attempt++)
        {
            await Parallel.ForAsync(
                0, 64, async (id, _) => await _cluster.Send(1, $"orders/ballast{id}/fill/{40_000 << attempt}", CancellationToken.None));
            var target = (await Eventually(1, "region split orders 1")).Json.Items("handovers").Single().Number("to");
            await Polling.Until(
                "slices have moved",
                () => Smr.Run("status orders --json"),
                run => run.Json.Items("shards").Exists(shard => shard.Number("number") == target && shard.Number("commit") > 20));
            await (attempt == 0 ? backups.Done(Command) : backups.Repeat());
            if ((await Eventually(1, "region plan orders")).Json.Items("handovers").Count > 0)
                return;
            Assert.True(attempt < 5, "Each split ended before the backup did.");
            await Eventually(1, $"region merge orders {target} 1 --wait");
        }
    }
}
