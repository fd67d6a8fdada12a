using Akka.Actor;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Groups;

/// <summary>A replica releases nothing that a quorum has not confirmed.</summary>
[Trait("Category", "Slow")]
public sealed class ResultTests
{
    [Fact]
    public void Diverged_validator_releases_nothing_and_halts_without_another_block() => VirtualGroup.Run(
        static group =>
        {
            var (replica, echoes) = (group["v2"].Replica, 0);
            group.Network.Filter = (from, to, frame) =>
            {
                // A faulty validator agrees with the wrong results.
                if (frame.Results?.Height == 2 && from == "v2" && echoes++ == 0)
                    group.Network.Inject("v0", "v2", frame);
                return frame.Results is not null && to == "v2" ? null : frame;
            };
            var events = replica.ReadEvents(0);
            group.Add();
            group.RunFor(0.1);
            Task<SmrResult<long>>[] reads =
            [
                replica.Query<long>(new GetTotal(), ReadConsistency.Local), replica.Query<long>(new GetTotal(), ReadBound.AtLeast(2)),
                replica.Query<long>(new GetTotal(), new StateAt(2)),
            ];
            _ = replica.TakeSnapshot();
            Assert.All(reads, read => Assert.False(group.Await(read).IsDone));
            Assert.False(events.IsCompletedSuccessfully && events.Result.Count > 0);
            Assert.Equal(0, group.Await(replica.Status()).SnapshotIndex);
            Assert.Equal(1, group.Await(group["v1"].Replica.Query<long>(new GetTotal(), new StateAt(2))).ValueOrThrow());

            group.Network.Filter = static (_, _, frame) => frame;
            group.RunFor(1);
            Assert.Contains("up to block 2 differ", group["v2"].Status.Problem);
        },
        machine: static node => Counter.On(node, skew: node == "v2" ? 1 : 0));

    [Fact]
    public void Two_builds_with_two_validators_each_serve_no_local_reads_and_say_why() => VirtualGroup.Run(
        static group =>
        {
            group.Add();
            group.RunFor(1);
            Assert.Contains("differ from those of v2, v3", group["v0"].Status.Problem);
            Assert.ThrowsAny<AkkaException>(() => group.LocalTotal("v0"));
        },
        machine: static node => Counter.On(node, skew: node is "v2" or "v3" ? 1 : 0));

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void Validators_that_all_restart_with_a_changed_handler_halt(int idleSeconds) => VirtualGroup.Run(group =>
    {
        group.AddEach(2);
        group.Network.Filter = (_, _, frame) => frame.Results is null || idleSeconds > 0 ? frame : null;
        group.Add();
        group.RunFor(idleSeconds + 0.005);
        (group.Machine, group.Network.Filter) = (static node => Counter.On(node, skew: 1), static (_, _, frame) => frame);
        group.Names.ForEach(name => group.Restart(name));
        group.RunFor(3);
        Assert.All(group.Names, name => Assert.Contains("differ from the quorum's", group[name].Status.Problem));

        group.Machine = static node => Counter.On(node);
        Assert.Equal(4, group.RestartAll().Add());
    });

    [Fact]
    public void Only_surviving_validator_serves_its_confirmed_state_after_a_restart() => VirtualGroup.Run(static group =>
    {
        group.AddEach(3);
        group.RunFor(1);
        group.Names.ForEach(name => group.World[name].Crash());
        group.Restart("v0");
        group.RunFor(1);
        Assert.Equal(3, group.LocalTotal("v0"));
    });

    [Fact]
    public void Block_that_fills_the_overlay_twice_keeps_its_limit_without_a_confirmation() => SimulatedWorld.Run(1, static world =>
    {
        var group = new VirtualGroup(world, Parties.Roster(), "akka.smr.group.tables.overlay-bytes = 64KiB");
        group.Machine = static _ => Props.Create<WideRows>();
        var client = group.RestartAll().Client();
        Enumerable.Range(0, 30).Select(row => client.Execute<long>(new Add(row))).ToList().ForEach(one => group.Await(one).ValueOrThrow());
        group.AwaitAgreement(group.Names);
        Assert.InRange(group.Await(group["v0"].Replica.Status()).SnapshotIndex, 21, 31);
    });

    private sealed class WideRows : TableStateMachine
    {
        public WideRows()
        {
            var rows = Table<long, byte[]>("rows");
            Command<Add>(add =>
            {
                Assert.InRange(Definition.Rows!.OverlayBytes, 0, 64 << 10);
                return (rows[add.Amount] = new byte[30_000]).LongLength;
            });
        }
    }
}
