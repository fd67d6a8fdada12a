using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit.Scenarios.Deployments;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

/// <summary>Idempotency keys in indexed rows, mostly of a state machine in memory.</summary>
[Trait("Category", "Slow")]
public sealed class KeyFileTests
{
    private const string Early = "tables.keys-above-bytes = 500";
    private const int Keys = 20;

    private static readonly Props Till = Props.Create<PaddedTill>();
    private static readonly KeyRange Indexed = new([1, 2], [1, 3]);

    [Fact]
    public void Keys_return_to_memory_while_the_state_is_large() => TableGroup.Run(
        group =>
        {
            Pay(group);
            group.Snapshot();
            Assert.Equal((Keys, TableMarker.Bytes.Length), (IndexedRows(group, "n1"), (int)group.Status("n1").SnapshotBytes));

            Resize(group, 5000);
            Assert.All(group.Running, node => Assert.Empty(group.Files(node).List()));
            Pay(group);

            Resize(group, 0);
            Assert.Equal(Keys, IndexedRows(group, "n1"));
            Restart(group, "n1", "n2", "n3");
            Pay(group);
        },
        $"{Early}, rollback-checkpoint-bytes = 1000", machine: Till);

    [Theory]
    [InlineData("tables.keys-above-bytes = 8000")]
    [InlineData($"{Early}, rollback-checkpoint-bytes = 10")]
    public void Keys_are_in_a_file_while_other_objects_fill_the_heap(string settings) => TableGroup.Run(
        group =>
        {
            Resize(group, 0);
            Pay(group);
            Assert.Equal((0, Keys), (RowsAt(percentUsed: 10), RowsAt(percentUsed: 60)));

            group.World["n1"].Heap.Collect(75L << 20, 100L << 20);
            Reconfigure(group, "akka.smr.group.past-entries = 1", "n1");
            Pay(group);
            Assert.Equal((Keys, 0), (RowsAt(percentUsed: 75), RowsAt(percentUsed: 60)));
            Pay(group);

            int RowsAt(long percentUsed)
            {
                group.World["n1"].Heap.Collect(percentUsed << 20, 100L << 20);
                Resize(group, 0);
                return IndexedRows(group, "n1");
            }
        },
        settings, members: 1, machine: Till);

    [Fact]
    public void Failed_handler_rolls_back_a_state_that_exceeds_the_checkpoint_limit() => TableGroup.Run(
        group =>
        {
            Pay(group);
            Resize(group, 1200);
            for (var round = 0; round < 2; round++)
            {
                Assert.Equal(SmrOutcome.Failed, group.Await(group["n1"].Execute<long>(new Pay(-500))).Outcome);
                Pay(group);
                Assert.Equal((Keys, ReplicaFault.None), (IndexedRows(group, "n1"), group.Status("n1").FaultKind));
                Restart(group, "n1");
            }
        },
        $"{Early}, rollback-checkpoint-bytes = 1000", members: 1, machine: Till);

    [Fact]
    public void Historical_query_does_not_run_a_retry_whose_key_has_since_left_the_file() => TableGroup.Run(
        group =>
        {
            Pay(group);
            group.Snapshot();
            Pay(group);
            var index = group.Await(group["n1"].Execute<long>(new Pay(100))).Index;
            group.World.RunFor(TimeSpan.FromSeconds(30));
            for (var i = 0; i < 80; i++)
                TableGroup.Done(group.Await(group["n1"].ExecuteWithKey<long>(new Pay(1), $"{i}")));

            Assert.Equal(Keys + 100, TableGroup.Done(group.Await(group["n1"].Query<long>(new GetTotal(), new StateAt(index)))));
            group.Snapshot();
            Assert.Equal(SmrRejection.StateGone, group.Await(group["n1"].Query<long>(new GetTotal(), new StateAt(index))).Rejection);
        },
        $"{Early}, idempotency-key-retention = 20 s", members: 1, machine: Till);

    [Fact]
    public void Replies_of_many_retries_are_not_retained_for_historical_queries() => TableGroup.Run(
        group =>
        {
            Send();
            group.Snapshot();
            var before = group.Await(group["n1"].Execute<long>(new Pay(1))).Index;
            Send();
            group.AssertConverged();
            var after = group.Await(group["n1"].Execute<long>(new Pay(1))).Index;

            Assert.Equal(SmrRejection.StateGone, group.Await(group["n1"].Query<long>(new GetTotal(), new StateAt(before))).Rejection);
            Assert.Equal(2, TableGroup.Done(group.Await(group["n1"].Query<long>(new GetTotal(), new StateAt(after)))));

            void Send()
            {
                for (var i = 0; i < 30; i++)
                    TableGroup.Done(group.Await(group["n1"].ExecuteWithKey<string>(new Repeat(50_000), $"{i}")));
            }
        },
        Early, members: 1, machine: Props.Create<TillInMemory>());

    [Theory]
    [InlineData(500)]
    [InlineData(0)]
    public void Member_that_has_lost_a_row_is_repaired_whether_or_not_the_others_have_a_file(int limitOfOthers) => TableGroup.Run(
        group =>
        {
            Reconfigure(group, $"akka.smr.group.tables.keys-above-bytes = {limitOfOthers}", "n1", "n2");
            Pay(group);
            group.Snapshot();
            group.World["n3"].Kill();
            using (var file = group.File("n3"))
                file.Write(rows => rows.Apply(KeySpace.Rows, TableRow.Removal(rows.Scan(KeySpace.Rows, Indexed).First().Key)));

            group.Group.Start("n3");
            Pay(group);
            group.Snapshot();
            Assert.Equal(Keys, IndexedRows(group, "n3"));
        },
        Early, machine: Till);

    [Fact]
    public void Member_that_loads_a_copied_file_slowly_starts_no_second_repair() => TableGroup.Run(
        group =>
        {
            Pay(group);
            group.Snapshot();
            foreach (var node in group.Group.Members)
                group.World[node].Kill();
            group.Files("n3").Delete(Assert.Single(group.Files("n3").List()));
            group.Group.Start("n3");
            group.Until(() => group.Status("n3").FaultKind == ReplicaFault.DiskFault);
            var machine = Machine();
            machine.Suspend();
            group.Group.Start("n1");
            group.Group.Start("n2");

            group.World.RunFor(TimeSpan.FromSeconds(50));
            machine.Resume();
            Pay(group);
            Assert.Same(machine, Machine());

            IInternalActorRef Machine() => (IInternalActorRef)((ActorRefWithCell)group.Group.Replica("n3")).Children
                .Single(static child => child.Path.Name.StartsWith("machine-", StringComparison.Ordinal));
        },
        Early, machine: Till);

    [Fact]
    public void Members_with_and_without_a_file_have_equal_rows_after_an_upgrade_to_tables() => TableGroup.Run(
        group =>
        {
            Reconfigure(group, "akka.smr.group.past-entries = 10", "n1");
            Pay(group);
            group.Snapshot();
            Assert.Empty(group.Files("n1").List());
            foreach (var node in group.Group.Members)
            {
                group.World[node].Kill();
                group.Group.Start(node, Props.Create<UpgradedTill>());
            }

            group.Until(() => group.Running.All(node => group.Status(node).StateMachineVersion == 2));
            Pay(group);
            group.Snapshot();
            Assert.All(group.Running, node => Assert.Equal(Keys, IndexedRows(group, node)));
        },
        Early, machine: Props.Create<TillInMemory>());

    [Fact]
    public void Keys_of_level_7_keep_their_rows_and_their_outcomes() => TableGroup.Run(
        group =>
        {
            Pay(group);
            EarlierLevel.Leave(7, [group.World["n1"]]);
            group.Group.Start("n1");

            Pay(group, 2 * Keys);
            group.Snapshot();
            Assert.Equal(Keys, IndexedRows(group, "n1"));
            Restart(group, "n1");
            Pay(group, 2 * Keys);
        },
        members: 1, machine: Props.Create<TillOnDisk>());

    [Fact]
    public void Tables_keep_the_keys_beyond_the_limit_of_their_index() => TableGroup.Run(
        group =>
        {
            group.Execute<long>(new Repeat(0));
            Pay(group);
            group.Snapshot();
            Assert.Equal(2, IndexedRows(group, "n1"));
            Pay(group);
        },
        members: 1, machine: Props.Create<TillWithSmallIndex>());

    /// <summary>Pays 1 with each of the first keys. A retry gets the same replies, and leaves the same total.</summary>
    private static void Pay(TableGroup group, int keys = Keys)
    {
        group.AssertConverged();
        for (var i = 1; i <= keys; i++)
            Assert.Equal(i, TableGroup.Done(group.Await(group["n1"].ExecuteWithKey<long>(new Pay(1), $"{i}"))));
        Assert.Equal(keys, group.Query<long>(new GetTotal(), "n1"));
    }

    // One snapshot measures the state, the next follows the move, and an entry after that deletes the file.
    private static void Resize(TableGroup group, int length)
    {
        for (var i = 0; i < 3; i++)
        {
            group.Execute<long>(new Repeat(length));
            group.Snapshot();
        }
    }

    private static void Reconfigure(TableGroup group, string settings, params string[] nodes)
    {
        foreach (var node in nodes)
            group.World[node].Reconfigure(settings);
        Restart(group, nodes);
    }

    private static void Restart(TableGroup group, params string[] nodes)
    {
        foreach (var node in nodes)
        {
            group.World[node].Kill();
            group.Group.Start(node);
        }

        group.Leader();
    }

    private static int IndexedRows(TableGroup group, string node) =>
        group.Files(node).List() is [] ? 0 : group.File(node).Scan(KeySpace.Rows, Indexed).Count();
}
