using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class CommandTests
{
    [Theory]
    [InlineData("throw")]
    [InlineData("fail")]
    public void Failed_command_sees_its_own_writes_and_leaves_nothing_behind(string ending) => TableGroup.Run(
        group =>
        {
            group.Execute<string>(Edit.Of(new("put", "a", "1"), new("put", "b", "2"), new("put", "d", "4")));
            group.Snapshot();
            group.Execute<string>(Edit.Of(new Step("put", "c", "3")));
            var digest = group.Await(group["n1"].Digest()).State;

            var failed = group.Await(group["n1"].Execute<string>(
                Edit.Of(new("put", "e", "5"), new("cut", "b", "d"), new("put", "bb", "6"), new("up", "a", "z"), new(ending))));

            Assert.Contains("seen: 5;;6;a=1,bb=6,d=4,e=5", failed.Detail, StringComparison.Ordinal);
            Assert.Equal("a=1,b=2,c=3,d=4", group.Rows("n1"));
            group.Snapshot();
            Assert.Equal(digest, group.Await(group["n1"].Digest()).State);
        },
        members: 1);

    [Fact]
    public void Failed_read_in_a_handler_that_catches_everything_stops_the_replica_and_records_no_outcome() => TableGroup.Run(
        group =>
        {
            group.Execute<string>(Edit.Of(new Step("put", "a", "1")));
            group.Snapshot();
            group.Files("n1").BeforeRead = static () => throw new IOException("the read failed");

            var reply = group["n1"].Execute<string>(new ReadCatchingAll("a"));
            group.Until(() => group.Status("n1").FaultKind == ReplicaFault.DiskFault);
            Assert.Contains("the read failed", group.Status("n1").Fault, StringComparison.Ordinal);
            group.Files("n1").BeforeRead = null;

            Assert.Equal("1", TableGroup.Done(group.Await(reply)));
        },
        "request-timeout = 30 s", members: 1);

    [Fact]
    public void Replicas_with_different_overlay_sizes_agree_with_a_sorted_dictionary_on_non_ascii_keys() => TableGroup.Run(group =>
    {
        foreach (var (node, size) in new[] { ("n1", "1 KiB"), ("n2", "1 MiB") })
        {
            group.World[node].Kill();
            group.World[node].Reconfigure(TableGroup.Settings($"tables.overlay-bytes = {size}"));
            group.Group.Start(node);
        }

        var (random, model) = (new Random(7), new StoreModel());
        for (var i = 1; i <= 300; i++)
        {
            var edit = StoreModel.RandomEdit(random);
            var result = group.Await(group[$"n{1 + (i % 3)}"].Execute<string>(edit));
            Assert.Equal(model.Run(edit), result.IsDone ? result.Value : result.Detail);
            group.World.RunFor(TimeSpan.FromMilliseconds(20));
            if (i % 100 != 0)
                continue;
            group.AssertConverged();
            Assert.All(group.Running, node => Assert.Equal(model.All, group.Rows(node)));
        }

        Assert.Single(group.Files("n1").List());
        Assert.Empty(group.Files("n2").List());
    });

    [Fact]
    public void Query_cannot_write() => TableGroup.Run(
        group =>
        {
            var result = group.Await(group["n1"].Query<string>(new Look(new Step("put", "a", "1"))));
            Assert.Contains("only by a command handler", result.Detail, StringComparison.Ordinal);
            Assert.Equal("", group.Rows("n1"));
        },
        members: 1);

    [Fact]
    public void Historical_query_is_refused_with_the_reason() => TableGroup.Run(group =>
    {
        var index = group.Await(group["n1"].Execute<long>(new Count())).Index;
        var result = group.Await(group["n1"].Query<long>(new GetTotal(), new StateAt(index)));
        Assert.Equal(SmrOutcome.Rejected, result.Outcome);
        Assert.Contains("StateAt is not supported", result.Detail, StringComparison.Ordinal);
    });

    [Fact]
    public void Replica_that_applies_a_long_log_at_once_writes_checkpoints_of_bounded_size() => TableGroup.Run(group =>
    {
        group.Execute<long>(new Count());
        var lagging = group.Follower();
        group.World[lagging].Kill();
        for (var i = 0; i < 40; i++)
        {
            group.Execute<long>(new Count(PaddingBytes: 5000));
            group.World.RunFor(TimeSpan.FromMilliseconds(150));
        }

        var transactions = 0;
        group.Files(lagging).BeforeChange = () => transactions++;
        group.Group.Start(lagging);

        group.AssertConverged();
        Assert.InRange(transactions, 35, 45);
    });

    [Fact]
    public void Simulated_cluster_stays_linearizable_under_all_faults() => SimulatedCluster.Run<Store>(
        Soak.Seeds(2, 300),
        static cluster =>
        {
            cluster.StartClients(3, static random => random.Next(4) switch
            {
                0 => new GetTotal(),
                1 => new Count(random.Next(500)),
                _ => StoreModel.RandomEdit(new Random(random.Next(int.MaxValue))),
            });
            cluster.StartReaders(1);
            cluster.StartNemesis();
            cluster.RunFor(TimeSpan.FromSeconds(20));
        },
        new SimulatedClusterSettings
        {
            Config = TableGroup.Settings(
                "tables.overlay-bytes = 4 KiB, tables.kept-checkpoints = 8, raft.snapshot-after-entries = 40, raft.trailing-entries = 0"),
        });
}
