using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

public sealed class PowerCutTests
{
    /// <summary>Each round runs a command and a snapshot, and cuts the power of all members later than the round before.</summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 13)]
    [Trait("Category", "Slow")]
    [Trait("Category", "Long")]
    public void Counters_and_events_are_exact_after_a_power_cut_at_each_step_of_a_checkpoint(int members, int stride) => TableGroup.Run(
        group =>
        {
            var (total, fileWasAhead, isPastSnapshot) = (0L, false, false);
            for (var steps = 0; !isPastSnapshot; steps += stride)
            {
                var leader = group.Leader();
                var first = new Count(PaddingBytes: 5000);
                Assert.Equal(++total, TableGroup.Done(group.Await(group[leader].Execute<long>(first, "test", total))));
                var snapshot = group[leader].TakeSnapshot();
                _ = group[leader].Execute<long>(new Count(), "test", ++total);
                var end = group.World.Steps + steps;
                group.World.RunUntil(() => group.World.Steps >= end, TimeSpan.FromMinutes(1));
                isPastSnapshot = snapshot.IsCompleted;

                foreach (var node in group.Group.Members)
                    group.World[node].Crash();
                var checkpoint = group.Files(leader).List().Count > 0 ? TableSummary.Of(group.File(leader))?.Index : null;
                group.Group.Start();
                group.Leader();
                fileWasAhead |= checkpoint > group.Status(leader).SnapshotIndex && group.Status(leader).SnapshotIndex > 0;

                Assert.Equal(total, TableGroup.Done(group.Await(group["n1"].Execute<long>(new Count(), "test", total))));
                Assert.Equal(total, group.Query<long>(new GetTotal(), "n1"));
                if (steps == 0)
                    group.Snapshot();
            }

            Assert.True(fileWasAhead);
            group.AssertConverged();
            var events = group.Await(group["n1"].ReadEvents(after: 0)).Select(static published => ((Counted)published.Event).Total);
            Assert.Equal(Enumerable.Range(1, (int)total).Select(static number => (long)number), events);
        },
        members: members);

    [Fact]
    public void Events_that_a_checkpoint_covers_survive_a_power_cut_right_after_it() => TableGroup.Run(
        group =>
        {
            group.Execute<long>(new Count());
            group.Snapshot();

            // The command fills a chunk of events and the overlay. The first attempt to store the chunk fails.
            group.Files("n1").BeforeChange = () => group.World.After(TimeSpan.Zero, "cut", group.World["n1"].Crash);
            group.Execute<bool>(new Announce(Events: 3, Length: 30_000));
            group.World["n1"].Disk.FailNextWrite();
            group.World.RunUntil(() => group.World["n1"].State == NodeState.Down, TimeSpan.FromMinutes(1));
            group.Files("n1").BeforeChange = null;
            group.Group.Start();

            group.AssertConverged();
            Assert.Equal(0, group.Status("n1").MissingEvents);
        },
        members: 1);

    [Fact]
    public void Timer_in_a_checkpoint_fires_once_after_a_restart() => TableGroup.Run(
        group =>
        {
            group.Execute<bool>(new CountLater(TimeSpan.FromSeconds(30)));
            group.Snapshot();
            group.World["n1"].Crash();
            group.Group.Start();

            Assert.Equal(0, group.Query<long>(new GetTotal(), "n1"));
            group.World.RunFor(TimeSpan.FromMinutes(2));
            Assert.Equal(1, group.Query<long>(new GetTotal(), "n1"));
        },
        members: 1);

    [Fact]
    public void Replica_whose_checkpoint_fails_reports_a_disk_fault_and_recovers() => TableGroup.Run(group =>
    {
        var node = group.Follower();
        group.Files(node).BeforeChange = static () => throw new IOException("no space left");
        group.Execute<bool>(new Fill(0, 50));

        group.Until(() => group.Status(node).Fault?.Contains("no space left", StringComparison.Ordinal) == true);
        group.Files(node).BeforeChange = null;
        group.Snapshot();
        Assert.Equal(group.Rows(group.Leader()), group.Rows(node));
    });
}
