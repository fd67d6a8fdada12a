using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests taking a snapshot of a state machine.</summary>
[Hazard(38)]
public sealed class SnapshotTakerTests : MachineTest
{
    private readonly Spy _spy = new();

    [Fact]
    public void Snapshot_reflects_its_index_despite_entries_applied_during_the_capture()
    {
        var first = StartLedger(_spy);
        Run(first, 40);
        var at = Script.All[^1].Id;
        var digest = first.Digest();
        var pieces = first.Capture(at, between: _ =>
        {
            first.Apply(
                Script.Command(new Add("key-00", 1000)), Script.InSession("late", Script.Last, new Add("key-39", 1)), Script.OpenSession());
            first.Apply(Script.Command(new Break("key-10")));
        });

        var second = StartLedger(_spy);
        second.Restore(at, pieces);
        Assert.Equal(digest, second.Digest());
        second.Apply([.. Script.All.Skip((int)at.Index.Value)]);
        Assert.Equal(first.Digest(), second.Digest());
    }

    [Fact]
    public void Next_piece_is_not_produced_until_the_store_accepts_the_previous_one()
    {
        var replica = StartLedger(_spy);
        Run(replica, 100);
        var before = _spy.PartsSaved;
        replica.Tell(new TakeSnapshot(MetaOf(Script.All[^1].Id), replica.Self));
        replica.Probe.ExpectMsg<AppendSnapshot>();
        replica.Digest();
        Assert.InRange(_spy.PartsSaved - before, 1, 3);
    }

    [Fact]
    public void A_restore_abandons_a_capture()
    {
        var first = StartLedger(_spy);
        Run(first, 20);
        var at = Script.All[^1].Id;
        var pieces = first.Capture(at);
        Run(first, 1);
        var later = Script.All[^1].Id;
        first.Tell(new TakeSnapshot(MetaOf(later), first.Self));
        first.Probe.ExpectMsg<AppendSnapshot>();
        first.Tell(new RestoreSnapshot(MetaOf(at, pieces.Sum(piece => piece.Length)), first.Self));
        Assert.Equal(later, first.Probe.ExpectMsg<AbandonSnapshot>().Id);
        first.Serve(at, pieces);
        Assert.Equal(at.Index, first.Probe.ExpectMsg<EntriesApplied>().UpTo);
    }

    [Fact]
    public void Snapshot_request_for_an_earlier_index_is_abandoned()
    {
        var replica = StartLedger(_spy);
        Run(replica, 2);
        replica.Tell(new TakeSnapshot(MetaOf(Script.All[0].Id), replica.Self));
        Assert.Equal(Script.All[0].Id, replica.Probe.ExpectMsg<AbandonSnapshot>().Id);
    }

    [Fact]
    public void Exception_during_a_capture_fails_only_the_snapshot()
    {
        var replica = Start(Props.Create(() => new Unsteady()));
        replica.Apply(Script.Command(new Add("a", 1)));
        var at = Script.All[^1].Id;
        replica.Tell(new TakeSnapshot(MetaOf(at), replica.Self));
        Assert.Equal("not now", replica.Probe.ExpectMsg<AbandonSnapshot>().Reason);
        ExpectErrorLogged();
        Assert.Equal(new Sum(2), replica.Reply(Script.Command(new Add("a", 1))));
    }

    [Fact]
    public void Single_object_snapshot_round_trips()
    {
        var first = Start(Props.Create(() => new Unsteady(true)));
        first.Apply(Script.Command(new Add("a", 41)));
        var at = Script.All[^1].Id;
        var second = Start(Props.Create(() => new Unsteady(true)));
        second.Restore(at, first.Capture(at));
        Assert.Equal(new Sum(42), second.Reply(Script.Command(new Add("a", 1))));
    }

    /// <summary>A state machine that can save its initial state, but later states only if it was created as steady.</summary>
    private sealed class Unsteady : StateMachineActor
    {
        private long _sum;

        public Unsteady(bool isSteady = false)
        {
            Command<Add>(command => new Sum(_sum += command.Number));
            Snapshot(
                () => _sum == 0 || isSteady ? new Sum(_sum) : throw new InvalidOperationException("not now"),
                saved => _sum = saved.Value);
        }
    }
}
