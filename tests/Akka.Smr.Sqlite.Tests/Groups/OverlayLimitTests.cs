using Akka.Actor;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

/// <summary>A burst of small commands that write large rows is committed before the first of its receipts.</summary>
[Trait("Category", "Slow")]
public sealed class OverlayLimitTests
{
    private const int Limit = 128 << 10, RowBytes = 32 << 10, Commands = 60;

    private long _peakBytes;
    private long _highest;

    [Theory]
    [InlineData(1, "")]
    [InlineData(3, "")]
    [InlineData(3, "raft { max-applying-entries = 3, snapshot-after-entries = 7 }")]
    public void Overlay_keeps_its_limit_during_a_burst(int members, string settings) => Run(
        group =>
        {
            var start = group.World.Now;
            Assert.Equal(Commands, group.Await(Burst(group, group.Leader())).Max(TableGroup.Done));
            Assert.True(group.World.Now - start < TimeSpan.FromSeconds(2), "A replica has waited for a timeout.");
            AssertCompleteAndBounded(group);
        },
        members, settings);

    [Fact]
    public void Overlay_keeps_its_limit_while_a_member_catches_up() => Run(group =>
    {
        var node = group.Follower();
        group.World[node].Kill();
        group.Await(Burst(group, group.Leader()));
        group.Group.Start(node);
        AssertCompleteAndBounded(group);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void New_leader_logs_the_missing_receipts_before_it_has_applied_the_burst(int members) => Run(
        group =>
        {
            var leader = StartBurst(group);
            group.World[leader].Kill();
            group.Group.Start(leader);
            AssertCompleteAndBounded(group);
        },
        members);

    [Fact]
    public void Member_without_a_majority_still_applies_all_committed_entries() => Run(group =>
    {
        var (survivor, _) = (group.Follower(), StartBurst(group));
        foreach (var node in group.Group.Members.Where(node => node != survivor))
            group.World[node].Kill();

        group.Until(() => group.Await(group[survivor].Query<long>(new GetTotal(), ReadConsistency.Local)).Value == Commands);
        Assert.InRange(_peakBytes, Limit / 2, Limit);
    });

    [Fact]
    public void Overlay_keeps_its_limit_during_the_replay_for_an_acceptance() => Run(
        group =>
        {
            group.Await(Burst(group, group.Leader(), rowBytes: 1));
            group.AssertConverged();
            group.World["n1"].Kill();
            group.Group.Start("n1", Props.Create(() => new Amplifier(this, true)));
            group.Until(() => group.Status("n1").FaultKind == ReplicaFault.Diverged);

            TableGroup.Done(group.Await(group["n1"].AcceptChangedResults(group.Status("n1").Members[0])));

            Assert.InRange(_peakBytes, Limit / 2, Limit);
            Assert.Equal(Commands, group.File("n1").Scan(KeySpace.Rows, KeyRange.All).Count(static row => row.Value.Length >= RowBytes));
        },
        members: 1);

    [Fact]
    public void Receipt_that_is_read_ahead_keeps_a_wrong_result_out_of_the_file() => Run(group =>
    {
        var node = group.Follower();
        group.World[node].Kill();
        group.Group.Start(node, Props.Create(() => new Amplifier(this, true)));
        group.AssertConverged();
        var checkpoint = TableSummary.Of(group.File(node));

        // Only the faulty member fills its overlay, and it pauses before the leader's second receipt is due.
        group.Execute<long>(new Count());
        group.Await(Burst(group, group.Leader(), rowBytes: 1));

        group.Until(() => group.Status(node).FaultKind == ReplicaFault.Diverged);
        Assert.Equal(checkpoint, TableSummary.Of(group.File(node)));
    });

    private static Task<SmrResult<long>[]> Burst(TableGroup group, string node, int rowBytes = RowBytes) =>
        Task.WhenAll(Enumerable.Range(0, Commands).Select(_ => group[node].Execute<long>(new Count(rowBytes))));

    private string StartBurst(TableGroup group)
    {
        var leader = group.Leader();
        _ = Burst(group, leader);
        group.World.RunUntil(() => _highest >= Commands / 3, TimeSpan.FromSeconds(10));
        return leader;
    }

    private void AssertCompleteAndBounded(TableGroup group)
    {
        group.AssertConverged();
        Assert.Equal(Commands, group.Query<long>(new GetTotal(), group.Leader()));
        Assert.InRange(_peakBytes, Limit / 2, Limit);
    }

    private void Run(Action<TableGroup> script, int members = 3, string settings = "") => TableGroup.Run(
        group =>
        {
            group.Snapshot();
            script(group);
        },
        $"tables.overlay-bytes = {Limit}\n{settings}", members, Props.Create(() => new Amplifier(this, false)));

    private sealed class Amplifier : TableStateMachine
    {
        public Amplifier(OverlayLimitTests test, bool isFaulty)
        {
            var (totals, rows) = (Table<int, long>("totals"), Table<long, byte[]>("rows"));
            Command<Count>(count =>
            {
                var (step, bytes) = isFaulty && count.PaddingBytes > 0 ? (2, RowBytes) : (1, count.PaddingBytes);
                var total = totals[0] = totals.Get(0) + step;
                rows[total] = new byte[bytes];
                Publish(new Counted(total));
                test._peakBytes = Math.Max(test._peakBytes, Definition.Rows!.OverlayBytes);
                test._highest = Math.Max(test._highest, total);
                return total;
            });
            Query<GetTotal>(_ => totals.Get(0));
        }
    }
}
