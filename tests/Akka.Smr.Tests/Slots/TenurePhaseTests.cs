using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;
using Xunit;

namespace Akka.Smr.Tests.Slots;

/// <summary>Tests the phases of the only slot's claim through a failover from timeline 1 to 2.</summary>
public sealed class TenurePhaseTests
{
    private static readonly SlotClaim Claim = new(1, "member", "node", Process: 1) { HasWriter = true };
    private static readonly SlotTerms OnFirst = new(Timeline: 1, Losses: 0, Restarts: 0);
    private static readonly FailoverView Before = ViewOf(timeline: 1, new FailoverRecord(1), report: null);
    private static readonly FailoverView Undecided = ViewOf(timeline: 2, new FailoverRecord(1), report: null);

    [Fact]
    public void Writing_claim_is_held_on_a_new_timeline_and_reports_once()
    {
        var writing = TenurePhase.Of(OnFirst);

        var held = Follow(writing, Undecided);

        Assert.Same(writing, Follow(writing, Before));
        Assert.Equal(new TenurePhase.Held(OnFirst, ReportedOn: 2), held);
        Assert.Null(held.Terms);
        Assert.Equal(held, Follow(held, Undecided));
    }

    [Fact]
    public void Held_claim_continues_only_with_a_complete_report()
    {
        var held = Follow(TenurePhase.Of(OnFirst), Undecided);

        Assert.Equal(new TenurePhase.Writing(OnFirst with { Timeline = 2 }), Follow(held, Decided(ReportKind.Complete)));
        Assert.Equal(new TenurePhase.WriterEnded(Terms: null), Follow(held, Decided(ReportKind.Short)));
    }

    [Fact]
    public void Claim_from_before_the_decision_never_continues() =>
        Assert.Equal(new TenurePhase.WriterEnded(Terms: null), Follow(TenurePhase.Of(terms: null), Decided(ReportKind.Complete)));

    [Fact]
    public void Claim_whose_writer_has_ended_is_checked_only_on_its_own_timeline_and_never_writes_again()
    {
        var ended = TenurePhase.Of(OnFirst).WithoutWriter();
        var claiming = new TenurePhase.ClaimingAgain(OnFirst);

        Assert.Equal(new TenurePhase.WriterEnded(OnFirst), Follow(ended, Before));
        Assert.Equal(new TenurePhase.WriterEnded(Terms: null), Follow(ended, Decided(ReportKind.Complete)));
        Assert.Equal(new TenurePhase.ClaimingAgain(Terms: null), Follow(claiming, Decided(ReportKind.Complete)));
        Assert.Same(claiming, claiming.WithoutWriter());
    }

    private static TenurePhase Follow(TenurePhase phase, FailoverView view) => phase.Follow(view, slot: 1, Claim);

    private static FailoverView Decided(ReportKind kind) =>
        ViewOf(timeline: 2, new FailoverRecord(2) { Decisions = 1 }, new SlotReport(2, 0, kind, Claim.Number, Claim.Address));

    private static FailoverView ViewOf(long timeline, FailoverRecord record, SlotReport? report) =>
        new(new ServerState(System: 1, timeline, HasStandby: true), record, [new SlotView(1, Claim) { Report = report }]);
}
