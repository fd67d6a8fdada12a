using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class CopyTests
{
    private const string SmallPages = "snapshot-chunk-bytes = 1 KiB, snapshot-window-chunks = 2";

    [Fact]
    public void Copy_that_outlasts_ten_compactions_and_a_leader_change_under_load_finishes() => TableGroup.Run(
        group =>
        {
            const int Rows = 2000;
            group.Execute<bool>(new Fill(0, Rows));
            group.Snapshot();
            var node = group.Follower();
            group.World.Network.Around(node).Delay(Latency.Of(TimeSpan.FromMilliseconds(30)));
            _ = group.Replace(node);
            group.Until(() => group.CopyBase(node) is not null);

            var (random, compactions, firstLeader) = (new Random(2), new HashSet<long>(), group.Leader());
            for (var i = 0; group.CopyBase(node) is not null; i++)
            {
                Assert.True(i < 2000, "The copy has not finished under load.");
                var (key, from) = (Store.KeyOf(random.Next(Rows)), random.Next(Rows));
                group.Execute<string>(Edit.Of(
                    new("put", key, $"{i}"), new("cut", Store.KeyOf(from), Store.KeyOf(from + 2)), new("put", Store.KeyOf(from), "again")));
                group.World.RunFor(TimeSpan.FromMilliseconds(100));
                compactions.Add(group.Status(group.Leader()).SnapshotIndex);
                if (i != 30)
                    continue;
                var term = group.Status(firstLeader).Term;
                group.World[firstLeader].Kill();
                group.World.RunFor(TimeSpan.FromMilliseconds(100));
                group.Group.Start(firstLeader);
                var other = group.Group.Members.Single(member => member != node && member != firstLeader);

                // A request to the killed leader could be lost.
                group.Until(() => group.Status(other) is { Leader: not null } status && status.Term > term);
                TableGroup.Done(group.Await(group[other].TransferLeadership(other)));
            }

            Assert.True(compactions.Count > 10, $"{compactions.Count} compactions");
            Assert.NotEqual(firstLeader, group.Leader());
            group.AssertConverged();
            Assert.Equal(group.Rows(firstLeader), group.Rows(node));
        },
        SmallPages + ", raft.snapshot-after-entries = 10, tables.kept-checkpoints = 6");

    [Fact]
    public void No_deleted_row_returns_when_the_lists_expire_during_a_copy() => TableGroup.Run(
        group =>
        {
            group.Execute<bool>(new Fill(0, 500));
            group.Snapshot();
            var node = group.Follower();
            group.World.Network.Around(node).Delay(Latency.Of(TimeSpan.FromMilliseconds(30)));
            _ = group.Replace(node);
            group.Until(() => group.CopyBase(node) is not null);

            group.World[node].Kill();
            group.Execute<string>(Edit.Of(new("remove", Store.KeyOf(0)), new("cut", Store.KeyOf(1), Store.KeyOf(5))));
            for (var i = 0; i < 4; i++)
            {
                group.Execute<string>(Edit.Of(new Step(i % 2 == 0 ? "remove" : "put", Store.KeyOf(5), "again")));
                group.Snapshot();
            }

            group.Group.Start(node);
            group.AssertConverged();
            Assert.StartsWith("row-0005=again,row-0006=x", group.Rows(node), StringComparison.Ordinal);
        },
        SmallPages + ", tables.kept-checkpoints = 2");

    [Fact]
    public void Returning_member_copies_only_the_changes_including_a_row_larger_than_a_frame() => TableGroup.Run(group =>
    {
        group.Execute<bool>(new Fill(0, 500));
        group.Snapshot();
        var node = group.Follower();
        var before = TableSummary.Of(group.File(node))!.Index;
        group.World[node].Kill();
        group.Execute<string>(Edit.Of(new("remove", Store.KeyOf(0)), new("cut", Store.KeyOf(1), Store.KeyOf(400))));
        group.Execute<long>(new Count(PaddingBytes: 2 << 20));
        group.Snapshot();

        var bases = new HashSet<long?>();
        group.Files(node).BeforeChange = () => bases.Add(group.CopyBase(node));
        group.Group.Start(node);

        group.AssertConverged();
        Assert.Equal([before], bases.OfType<long>());
        Assert.Equal(group.Rows(group.Leader()), group.Rows(node));
        Assert.Single(group.Files(node).List());
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Copy_is_completed_after_a_failure_of_any_one_change_to_its_files(bool isFull)
    {
        for (var (failing, changes) = (1, int.MaxValue); failing <= changes; failing++)
        {
            TableGroup.Run(
                group =>
                {
                    group.Execute<bool>(new Fill(0, 20));
                    group.Snapshot();
                    var node = group.Follower();
                    group.World[node].Kill();
                    for (var i = 0; i < (isFull ? 2 : 1); i++)
                    {
                        group.Execute<string>(Edit.Of(new("remove", Store.KeyOf(i)), new("put", "new", $"{i}")));
                        group.Snapshot();
                    }

                    changes = 0;
                    group.Files(node).BeforeChange = () => _ = ++changes == failing ? throw new IOException("the disk failed") : 0;
                    group.Group.Start(node);

                    group.AssertConverged();
                    Assert.Equal(group.Rows(group.Leader()), group.Rows(node));
                },
                "tables.kept-checkpoints = 1");
        }
    }

    [Theory]
    [InlineData("older")]
    [InlineData("missing")]
    [InlineData("flipped")]
    public void Member_with_a_damaged_file_refuses_to_serve_and_copies_again(string damage) => TableGroup.Run(group =>
    {
        var node = group.Follower();
        group.Execute<string>(Edit.Of(new("put", "a", "old"), new("put", "b", "2")));
        group.Snapshot();
        var older = group.File(node).OpenView();
        TableSummary.Of(older);
        group.Execute<string>(Edit.Of(new Step("put", "a", "new")));
        group.Snapshot();

        group.World[node].Kill();
        Damage(group, node, damage, older);
        group.World.Network.Around(node).Partition();
        group.Group.Start(node);
        group.World.RunFor(TimeSpan.FromSeconds(1));

        Assert.False(group.Await(group[node].Query<string>(new Look(new Step("get", "a")), ReadConsistency.Local)).IsDone);
        Assert.Contains("until it has copied the tables", group.Status(node).Fault, StringComparison.Ordinal);
        group.World.Network.Around(node).Heal();
        group.AssertConverged();
        Assert.Equal("a=new,b=2", group.Rows(node));
    });

    private static void Damage(TableGroup group, string node, string damage, ITableReader older)
    {
        if (damage == "missing")
        {
            group.Files(node).Clear();
            return;
        }

        group.File(node).Write(file =>
        {
            if (damage == "flipped")
            {
                var row = file.Find(KeySpace.Rows, [.. "rows\0a\0\0"u8])!.Value;
                row.Stored[^2] ^= 1;
                file.Apply(KeySpace.Rows, row);
                return;
            }

            file.RemoveRange([0], [255]);
            older.Visit([0], descending: false, (key, value) =>
            {
                file.Put(key, value);
                return true;
            });
        });
    }
}
