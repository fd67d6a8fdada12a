using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Backs up a running group to a file and bootstraps another group from it.</summary>
[Collection(TestCollections.Systems)]
public sealed class BackupTests : IDisposable
{
    private readonly string _file = Path.Combine(Directory.CreateTempSubdirectory("akka-smr-backup-").FullName, "tally.backup");

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_file)!, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Hazard(72)]
    public async Task Restore_keeps_state_and_sessions_and_rejects_lost_indexes_of_the_old_group(bool hasSnapshot)
    {
        long lost;
        SmrResult<Sum> first;
        await using (var old = await TestNodes.Start("remote"))
        {
            first = await old.All[0].Client.Execute<Sum>(new Add(10), "order", 1);
            if (hasSnapshot)
                Assert.True((await old.All[1].Client.TakeSnapshot()).IsDone);
            await old.All[0].Client.Execute<Sum>(new Add(5), "order", 2);

            Assert.True(await old.All[1].Client.Backup(_file) > first.Index);

            lost = (await old.All[0].Client.Execute<Sum>(new Add(100), "order", 3)).Index;
        }

        await using var restored = await TestNodes.Start("remote", extraConfig: RestoreFrom(0));
        var client = restored.All[2].Client;
        Assert.Equal(new Sum(15), (await client.Query<Sum>(new GetSum())).Value);

        // The session was restored too: commands in the backup are deduplicated, and the lost command's number is applied again.
        Assert.Equal(first, await client.Execute<Sum>(new Add(10), "order", 1));
        var next = await client.Execute<Sum>(new Add(1), "order", 3);
        Assert.Equal(new Sum(16), next.Value);
        Assert.True(next.Index > lost + 1_000_000_000);
        var refused = await client.Query<Sum>(new GetSum(), ReadBound.AtLeast(lost));
        Assert.Equal(SmrOutcome.Rejected, refused.Outcome);
        Assert.Contains("restored from a backup", refused.Detail);
        Assert.Equal(new Sum(16), (await client.Query<Sum>(new GetSum(), ReadBound.AtLeast(next.Index))).Value);

        // A joining member has none of the backup's data.
        restored.ExtraNode.StartReplica();
        await restored.AddExtraNode(client);
        await Polling.Until("it has all", () => restored.ExtraNode.Client.Query<Sum>(new GetSum(), ReadConsistency.Local), read =>
            read.Value == new Sum(16));
    }

    [Fact]
    public async Task Earlier_index_can_be_restored()
    {
        long second;
        await using (var old = await TestNodes.Start("remote"))
        {
            await old.All[0].Client.Execute<Sum>(new Add(1));
            second = (await old.All[0].Client.Execute<Sum>(new Add(2))).Index;
            await old.All[0].Client.Execute<Sum>(new Add(4));
            await old.All[0].Client.Backup(_file);
        }

        await using var restored = await TestNodes.Start("remote", extraConfig: RestoreFrom(second));
        Assert.Equal(new Sum(3), (await restored.All[0].Client.Query<Sum>(new GetSum())).Value);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Sole_survivor_can_be_backed_up_without_a_majority()
    {
        await using (var old = await TestNodes.Start("remote"))
        {
            await old.All[0].Client.Execute<Sum>(new Add(10));
            var survivor = old.All[2];
            await survivor.Client.Query<Sum>(new GetSum());
            await old.All[0].System.Terminate();
            await old.All[1].System.Terminate();
            Assert.True(await survivor.Client.Backup(_file) > 0);
        }

        await using var restored = await TestNodes.Start("remote", extraConfig: RestoreFrom(0));
        Assert.Equal(new Sum(10), (await restored.All[0].Client.Query<Sum>(new GetSum())).Value);
    }

    [Fact]
    [Hazard(82)]
    public async Task Backup_of_a_restarted_survivor_restores_its_whole_log()
    {
        // The nodes stop without a snapshot, as in a crash, so that the commands are only in the log.
        await using (var old = await TestNodes.Start("remote", isDurable: true, extraConfig: "akka.smr.stop-snapshot-timeout = 0 s"))
        {
            // The leader's own write may lag behind the commit, so the survivor is a follower that has stored the last command.
            var leader = await old.AwaitLeader(old.Members);
            var survivor = old.Members.First(node => node != leader);
            await old.Members.Single(node => node != leader && node != survivor).System.Terminate();
            await leader.Client.Execute<Sum>(new Add(10));
            var last = await leader.Client.Execute<Sum>(new Add(5));
            Assert.Equal(new Sum(15), last.Value);
            await leader.System.Terminate();
            await survivor.System.Terminate();
            survivor.StartReplica();
            await Polling.Until("the survivor has read its log", survivor.Status, status => status?.LastLogIndex >= last.Index);

            Assert.True(await survivor.Client.Backup(_file) >= last.Index);
            Assert.False(SmrBackups.Verify(_file).Groups[0].IsConfirmed);
        }

        await using var restored = await TestNodes.Start("remote", extraConfig: RestoreFrom(0));
        Assert.Equal(new Sum(15), (await restored.All[0].Client.Query<Sum>(new GetSum())).Value);
    }

    [Fact]
    public async Task Restored_timers_are_suspended_until_ReleaseRestored()
    {
        await using var first = new TestNodes("remote");
        foreach (var node in first.Members)
            node.StartReplica(Props.Create<Alarm>());
        await first.All[0].Client.Execute<bool>(new Set(TimeSpan.FromSeconds(2)));
        await first.All[0].Client.Backup(_file);

        await using var restored = new TestNodes("remote", extraConfig: RestoreFrom(0));
        foreach (var node in restored.Members)
            node.StartReplica(Props.Create<Alarm>());
        var client = restored.All[0].Client;
        await Polling.Until("the old one has rung", () => first.All[0].Client.Query<bool>(new HasRung()), rung => rung.Value);
        var silent = await client.Query<bool>(new HasRung());
        Assert.Equal((SmrOutcome.Done, false), (silent.Outcome, silent.Value));

        Assert.True((await client.ResumeAfterRestore()).IsDone);

        await Polling.Until("it has rung", () => client.Query<bool>(new HasRung()), rung => rung.Value);
        Assert.True((await client.ResumeAfterRestore()).IsDone);
    }

    [Fact]
    [Hazard(72)]
    public async Task Events_are_kept_by_a_restore_and_new_ones_get_much_higher_numbers()
    {
        await using (var old = new TestNodes("remote"))
        {
            foreach (var node in old.Members)
                node.StartReplica(Props.Create<Diary>());
            await old.All[0].Client.Execute<bool>(new Note("a"));
            await old.All[0].Client.Subscribe("reader");
            await old.All[0].Client.Backup(_file);
        }

        await using var restored = new TestNodes("remote", extraConfig: RestoreFrom(0));
        foreach (var node in restored.Members)
            node.StartReplica(Props.Create<Diary>());
        var client = restored.All[0].Client;
        Assert.True((await client.Execute<bool>(new Note("b"))).IsDone);

        var passed = await client.Subscribe("reader");
        Assert.Equal((SmrOutcome.Done, 0), (passed.Outcome, passed.Value));
        var kept = Assert.Single(await client.ReadEvents(passed.Value));
        Assert.Equal((1, new Note("a")), (kept.Sequence, kept.Event));
        foreach (var node in restored.Members)
        {
            var read = Assert.Single(await node.Client.ReadEvents(kept.Sequence));
            Assert.Equal(new Note("b"), read.Event);
            Assert.True(read.Sequence > 1_000_000_000);
        }
    }

    private string RestoreFrom(long index) => $$"""akka.smr.group { restore-from = "{{_file}}", restore-at = {{index}} }""";

    public sealed record Note(string Text);

    public sealed class Diary : StateMachineActor
    {
        public Diary()
        {
            Command<Note>(note =>
            {
                Publish(note);
                return true;
            });
            Snapshot(static () => true, static _ => { });
        }
    }

    public sealed record Set(TimeSpan In);

    public sealed record Ring;

    public sealed record HasRung;

    public sealed class Alarm : StateMachineActor
    {
        private bool _hasRung;

        public Alarm()
        {
            Command<Set>(set =>
            {
                Timers.StartSingleTimer("alarm", new Ring(), set.In);
                return true;
            });
            Command<Ring>(_ => _hasRung = true);
            Query<HasRung>(_ => _hasRung);
            Snapshot(() => _hasRung, saved => _hasRung = saved);
        }
    }
}
