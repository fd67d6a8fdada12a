using Akka.Actor;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class OperationsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string BackupFile => Path.Combine(_folder.Path, "store.backup");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Backup_holds_the_state_at_its_cut_while_checkpoints_continue_and_restores_a_group()
    {
        var rows = "";
        TableGroup.Run(
            group =>
            {
                group.Execute<bool>(new Fill(0, 6000));
                group.Execute<long>(new Count());
                group.Snapshot();
                group.Execute<string>(Edit.Of(new Step("cut", Store.KeyOf(0), Store.KeyOf(10))));
                group.Execute<bool>(new Fill(6000, 50));
                group.AssertConverged();
                group.Execute<long>(new Count());
                rows = group.Rows(group.Leader());

                group.World.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(2)));
                using var file = File.Create(BackupFile);
                var paused = new PausedStream(file);
                var backup = group["n1"].Backup(paused);
                group.Until(() => paused.IsWaiting);
                group.Execute<string>(Edit.Of(new Step("cut", Store.KeyOf(5000), "z")));
                group.Snapshot();
                paused.Resume();
                Assert.InRange(group.Await(backup).Groups[0].SnapshotBytes, 600_000, 1_200_000);
            });

        SmrBackups.Verify(BackupFile);
        Assert.True(ReplayCheck.Of<Store>(BackupFile).DecodedStates > 6000);
        TableGroup.Run(
            group =>
            {
                Assert.Equal(3, group.Execute<long>(new Count()));
                group.AssertConverged();
                Assert.All(group.Running, node => Assert.Equal(rows, group.Rows(node)));
                var events = group.Await(group["n2"].ReadEvents(after: 0));
                Assert.Equal([new Counted(1), new Counted(2)], events.Take(2).Select(static published => published.Event));
            },
            $"restore-from = \"{BackupFile.Replace('\\', '/')}\"", seed: 2);
    }

    [Fact]
    public void Restore_to_an_index_before_the_tables_of_the_backup_is_refused()
    {
        var index = 0L;
        TableGroup.Run(
            group =>
            {
                group.Execute<long>(new Count());
                group.Snapshot();
                index = group.Await(group["n1"].Execute<long>(new Count())).Index;
                group.Execute<bool>(new Fill(0, 50));
                group.AssertConverged();
                group.Await(group["n1"].Backup(BackupFile));
            },
            members: 1);

        TableGroup.Run(
            group =>
            {
                group.Until(() => group.Status("n1").FaultKind == ReplicaFault.RestoreFailed);
                Assert.Contains($"but index {index} is to be restored", group.Status("n1").Fault, StringComparison.Ordinal);
            },
            $"restore-from = \"{BackupFile.Replace('\\', '/')}\", restore-at = {index}", members: 1);
    }

    [Fact]
    public void Recovery_from_a_lost_majority_keeps_all_rows_although_the_first_attempt_fails() => TableGroup.Run(
        group =>
        {
            group.Execute<bool>(new Fill(0, 200));
            group.Snapshot();
            group.Execute<bool>(new Fill(200, 50));
            group.Execute<long>(new Count());
            group.AssertConverged();
            var rows = group.Rows("n1");
            foreach (var lost in new[] { "n3", "n4", "n5" })
                group.World[lost].Crash();
            group.World.RunFor(TimeSpan.FromSeconds(10));

            var options = new RecoveryOptions { MissingMembersAreStopped = true };
            var changes = 0;
            group.Files("n1").BeforeChange = group.Files("n2").BeforeChange =
                () => _ = ++changes == 3 ? throw new IOException("the disk failed") : 0;
            var failed = Assert.ThrowsAny<Exception>(
                () => group.Await(group["n1"].Recover(group.Await(group["n1"].InspectSurvivors()), options)));
            Assert.Contains("the disk failed", failed.Message, StringComparison.Ordinal);
            group.Await(group["n1"].Recover(group.Await(group["n1"].InspectSurvivors()), options));

            Assert.Equal(2, group.Execute<long>(new Count()));
            group.AssertConverged();
            Assert.All(group.Running, node => Assert.Equal(rows, group.Rows(node)));
            Assert.All(group.Running, node => Assert.Single(group.Files(node).List()));
        },
        members: 5);

    [Fact]
    public void Diverged_member_never_checkpoints_its_result_and_is_replaced_by_a_full_copy() => TableGroup.Run(group =>
    {
        group.Execute<string>(Edit.Of(new("put", "a", "1"), new("put", "b", "1")));
        group.Snapshot();
        var node = group.Follower();
        var checkpoint = TableSummary.Of(group.File(node));

        // The rows keep their indexes, so the sum does not show the difference.
        group.File(node).Write(file =>
        {
            foreach (var row in file.Scan(KeySpace.Rows, new KeyRange([.. "rows\0"u8], [.. "rows\u0001"u8])).ToList())
            {
                var changed = row.Value.ToArray().Select(static one => one == '1' ? (byte)'7' : one).ToArray();
                file.Apply(KeySpace.Rows, TableRow.Create(KeySpace.Rows, row.Key, changed, BitConverter.ToInt64(row.Stored, 4), 1));
            }
        });
        group.Execute<string>(Edit.Of(new("get", "a"), new("put", "large", new string('x', 5000))));
        group.Until(() => group.Status(node).FaultKind == ReplicaFault.Diverged);
        Assert.Equal(checkpoint, TableSummary.Of(group.File(node)));

        var member = group.Status(node).Members.Single(member => member.Name == node);
        TableGroup.Done(group.Await(group[node].ReplaceDivergedState(member)));
        group.AssertConverged();
        Assert.StartsWith("a=1,b=1,", group.Rows(node), StringComparison.Ordinal);
    });

    [Fact]
    public void Erasing_a_removed_member_deletes_its_table_file() => TableGroup.Run(group =>
    {
        group.Execute<bool>(new Fill(0, 50));
        group.Snapshot();
        var node = group.Follower();
        TableGroup.Done(group.Await(group[node].RemoveMember(node)));
        var system = group.World[node].System;
        Smr.Get(system).Running(TableGroup.Name).StopReplica([SimulatedGroup.AddressOf("n1")]);
        group.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Single(group.Files(node).List());

        system.ActorOf(Smr.Get(system).EraserOf(GroupSettings.Create(TableGroup.Name, system.Settings.Config)));
        group.Until(() => group.Files(node).List().Count == 0);
    });

    [Fact]
    public void Rolling_upgrades_move_a_state_from_memory_into_tables_and_convert_old_rows_when_they_are_read() => TableGroup.Run(
        group =>
        {
            group.Execute<int>(new SetPrice("tea", 3));
            TableGroup.Done(group.Await(group["n1"].TakeSnapshot()));
            Deploy(group, Props.Create<PricesInEuros>(), version: 2);
            Assert.Equal("3 euros", group.Query<string>(new GetPrice("tea"), "n1"));
            group.Execute<int>(new SetPrice("rum", 20));
            group.Snapshot();

            Deploy(group, Props.Create(() => new PricesInCents(true)), version: 3);
            group.Execute<long>(new SetPrice("gin", 15));
            group.Snapshot();
            string[] items = ["tea", "rum", "gin"];
            Assert.Equal(["300 cents", "2000 cents", "1500 cents"], items.Select(item => group.Query<string>(new GetPrice(item), "n2")));

            Deploy(group, Props.Create(() => new PricesInCents(false)), version: 3);
            var unreadable = group.Await(group["n1"].Query<string>(new GetPrice("tea")));
            Assert.Contains("convert the old values with the table's Upgrade method", unreadable.Detail, StringComparison.Ordinal);

            group.World["n1"].Kill();
            group.Group.Start("n1", Props.Create<PricesInMemory>());
            group.Until(() => group.Status("n1").Fault?.Contains("keeps its state on disk", StringComparison.Ordinal) == true);
        },
        machine: Props.Create<PricesInMemory>());

    [Fact]
    public void Determinism_check_accepts_tables_and_finds_state_that_is_kept_in_a_field()
    {
        var random = new Random(3);
        DeterminismCheck.Of<Store>(Enumerable.Range(0, 20).Select(_ => StoreModel.RandomEdit(random)).ToList());
        Assert.Throws<DeterminismException>(static () => DeterminismCheck.Of<CountsInAField>(new Count(), new Count(), new Count()));
    }

    private static void Deploy(TableGroup group, Props machine, int version)
    {
        foreach (var node in group.Group.Members)
        {
            group.World[node].Kill();
            group.Group.Start(node, machine);
            group.Until(() => group.Status(node).Leader is not null);
        }

        group.Until(() => group.Running.All(node => group.Status(node).StateMachineVersion == version));
    }

    private sealed class CountsInAField : TableStateMachine
    {
        private long _total;

        public CountsInAField()
        {
            var totals = Table<int, long>("totals");
            Command<Count>(_ =>
            {
                totals[0] = ++_total;
                return null;
            });
        }
    }

    /// <summary>Holds back its first write until <see cref="Resume"/>.</summary>
    private sealed class PausedStream(Stream destination) : MemoryStream
    {
        private readonly TaskCompletionSource _resumed = new();

        public bool IsWaiting { get; private set; }

        public void Resume() => _resumed.SetResult();

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            IsWaiting = true;
            await _resumed.Task.ConfigureAwait(false);
            destination.Write(buffer.Span);
        }
    }
}
