using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Backs up the example's store while its leader is killed, and bootstraps a new group from the file.</summary>
[Collection(TestCollections.Processes)]
public sealed class BackupTests
{
    [Fact]
    [Hazard(72)]
    [Trait("Category", "Long")]
    public async Task Backup_taken_while_the_leader_is_killed_contains_all_acknowledged_commands()
    {
        using var file = new TemporaryFile("");
        await using (var old = await StoreGroup.Start("--snapshot-every", "100"))
        {
            var leader = await old.AwaitLeader(old.Nodes);
            var other = old.Nodes.First(node => node != leader);
            for (var i = 0; i < 250; i++)
                await StoreGroup.Execute(other, new { op = "incr", key = "count", session = "s", seq = i + 1 });

            var killed = leader.Process.Kill();
            await Fetch(other, file.Path);
            await killed;
            await StoreGroup.Execute(other, new { op = "incr", key = "count", session = "s", seq = 251 });
        }

        await using var restored = await StoreGroup.Start("--restore", file.Path);
        var node = restored["n2"];
        Assert.Equal("250", await StoreGroup.Read(node, "count"));

        // A retry of the last command in the backup is deduplicated. The command that followed the backup is applied.
        Assert.Equal("250", (await StoreGroup.Execute(node, new { op = "incr", key = "count", session = "s", seq = 250 })).Result);
        Assert.Equal("251", (await StoreGroup.Execute(node, new { op = "incr", key = "count", session = "s", seq = 251 })).Result);
        await StoreGroup.AwaitEqualDigests([.. restored.Nodes]);
        foreach (var each in restored.Nodes)
            await each.Process.Kill();
        foreach (var each in restored.Nodes)
            restored.StartNode(each);
        Assert.Equal("251", await StoreGroup.Read(node, "count"));
    }

    private static async Task Fetch(StoreNode node, string file)
    {
        await using var backup = StoreProcess.Start("backup", new Uri(node.Url).Authority, file);
        await Polling.Until("it has ended", () => backup.HasExited);
        Assert.True(new FileInfo(file).Length > 0, string.Join('\n', backup.Output));
    }
}
