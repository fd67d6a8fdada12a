using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;
using Xunit;

namespace Akka.Smr.Tests.Slots;

/// <summary>Tests the decision after a failover from timeline 1 to 2, and its stored forms. An explorer checks its safety.</summary>
public sealed class FailoverRulesTests
{
    private static readonly Arrival Self = new(Timeline: 2, "node1");

    /// <summary>Each letter is a slot's report: complete, rewritten, short, unknown or none. V is none for a vacant slot.</summary>
    [Theory]
    [InlineData("RR-", "kept kept pending")]
    [InlineData("CRS", "kept kept lost")]
    [InlineData("R--", "Reports")]
    [InlineData("RUU", "kept lost lost, recovery")]
    [InlineData("RSS", "kept lost lost, recovery")]
    [InlineData("CUU", "kept kept kept, restart")]
    [InlineData("CSU", "KnownLoss")]
    [InlineData("UU-", "Reports")]
    [InlineData("UUV", "kept kept pending, restart")]
    [InlineData("UVV", "Reports")]
    [InlineData("RUV", "Reports")]
    [InlineData("SUV", "KnownLoss")]
    [InlineData("UUUVV", "Reports")]
    [InlineData("CCC--", "Reports")]
    [InlineData("CCCUU", "kept kept kept kept kept, restart")]
    [InlineData("RRR--", "kept kept kept pending pending, recovery")]
    [InlineData("CCCC-", "kept kept kept kept pending")]
    public void First_matching_rule_decides(string reports, string expected) => Assert.Equal(expected, Describe(Decide(ViewOf(reports))));

    [Fact]
    public void Late_report_keeps_or_loses_its_slot()
    {
        var record = Decide(ViewOf("RR-")).Next!;

        Assert.Equal("kept kept kept", Describe(Decide(ViewOf("RRR") with { Record = record })));
        Assert.Equal("kept kept lost", Describe(Decide(ViewOf("RRU") with { Record = record })));
        Assert.Null(Decide(ViewOf("RR-") with { Record = record }).Next);
    }

    [Theory]
    [InlineData("UUU", "kept kept kept, restart")]
    [InlineData("UUC", "kept kept kept, restart")]
    [InlineData("UUR", "kept kept lost, restart")]
    public void Slot_that_was_vacant_at_a_restart_is_kept_unless_its_holder_repeats_writes(string reports, string expected) =>
        Assert.Equal(expected, Describe(Decide(ViewOf(reports) with { Record = Decide(ViewOf("UUV")).Next })));

    [Fact]
    public void Vacant_slot_that_was_rewritten_on_an_undecided_timeline_is_awaited()
    {
        var view = ViewOf("UUV") with { Record = new FailoverRecord(Timeline: 0) };
        var report = SlotOf('R', 2).Report! with { Timeline = 1 };
        view = view with { Slots = [view.Slots[0], view.Slots[1], view.Slots[2] with { Report = report }] };

        Assert.Equal("Reports", Describe(Decide(view)));
    }

    [Theory]
    [InlineData(29, true)]
    [InlineData(31, false)]
    public void Warning_of_missing_commands_names_the_time_and_lasts_30_days(int days, bool isShown)
    {
        var server = new ServerState(1, Timelines.Of(2), HasStandby: true) { Time = new(2027, 1, 8, 17, 0, 0, TimeSpan.Zero) };
        var timeline = Timelines.Next(server, known: Timelines.Of(1));
        var later = server with { Timeline = timeline, Time = server.Time.AddDays(days) };

        var text = FailoverTexts.OfRecord(new FailoverView(later, new FailoverRecord(timeline) { UnprovenOn = timeline }, []));

        Assert.Equal(isShown, text?.Contains("timeline 2 of 2027-01-08T17:00:00Z", StringComparison.Ordinal) ?? false);
    }

    [Theory]
    [InlineData(23, true)]
    [InlineData(25, false)]
    public void Note_of_repeated_writes_has_their_sum_and_the_oldest_time_and_lasts_a_day(int hours, bool isShown)
    {
        var time = new DateTimeOffset(2027, 1, 8, 17, 0, 0, TimeSpan.Zero);
        var timeline = Timelines.Of(2) + time.ToUnixTimeMilliseconds();
        RepeatedWrites[] repeated = [new(4, time.AddMinutes(-1)), new(5, time.AddMinutes(-2)), new(1, Since: null)];
        var slots = ViewOf("RRR").Slots.Zip(
            repeated, (slot, writes) => slot with { Report = slot.Report! with { Timeline = timeline, Repeated = writes } });
        var server = new ServerState(1, timeline, HasStandby: true) { Time = time.AddHours(hours) };

        var text = FailoverTexts.OfRecord(new FailoverView(server, new FailoverRecord(timeline) { Decisions = 1 }, [.. slots]));

        const string Expected = "10 writes that the database lacked on timeline 2 of 2027-01-08T17:00:00Z, the oldest from "
            + "2027-01-08T16:58:00Z";
        Assert.Equal(isShown, text?.Contains(Expected, StringComparison.Ordinal) ?? false);
    }

    [Fact]
    public void Repeated_number_gets_a_later_id_although_the_clock_is_behind()
    {
        var first = new ServerState(1, Timelines.Of(2), HasStandby: true) { Time = DateTimeOffset.UnixEpoch.AddYears(57) };
        var known = Timelines.Next(first, known: 0);

        Assert.InRange(Timelines.Next(first with { Time = first.Time.AddHours(-1) }, known), known + 1, Timelines.Of(3) - 1);
    }

    [Fact]
    public void Erased_claim_that_is_announced_after_the_decision_loses_its_slot_once()
    {
        var view = ViewOf("RRR");
        var successor = new Arrival(Timeline: 2, "spare", new ErasedClaim(Slot: 1, Number: 2));

        var step = FailoverRules.Decide(view with { Record = Decide(view).Next }, needed: 2, successor, nodes: null);

        Assert.Equal("lost kept kept", Describe(step));
        Assert.Null(FailoverRules.Decide(view with { Record = step.Next }, needed: 2, successor, nodes: null).Next);
    }

    [Fact]
    public void Holder_without_a_writer_makes_all_members_restart_without_reports()
    {
        var view = ViewOf("---");
        var plain = view.Slots[0] with { Claim = view.Slots[0].Claim! with { HasWriter = false } };
        view = view with { Slots = [plain, .. view.Slots.Skip(1)] };

        Assert.False(FailoverRules.IsReportDue(view, slot: 2, view.Slots[1].Claim!));
        Assert.Equal("kept kept kept, restart", Describe(Decide(view)));
    }

    [Fact]
    public void Stored_forms_stay_readable()
    {
        const string Record = "failover 1\n3 2 1 2\nslot 4 0 0\nslot 0 1 1\nleaderless 2\n"
            + "node akka.tcp://a@b:1 3 2 7\nnode akka.tcp://a@c:1 3 0 0";
        const string Report = "report 1\n3 2 2 7 1 3\nakka.tcp://a@b:1\n7 1";
        const string Repeats = $"{Report}\nrepeated 12 1799427600000";
        const string Claim = "claim 2\nm\nb\n5\nafter c d";
        const string Renewal = "renewal 1\n9\noldest b\nspares 0\nseen 1 7 1";

        var record = FailoverRecords.ReadRecord(version: 5, PieceOf(Record));
        var report = FailoverRecords.ReadReport(PieceOf(Report));
        var repeats = FailoverRecords.ReadReport(PieceOf(Repeats));
        var slot = SlotRecords.WithRenewal(new SlotView(1, SlotRecords.ReadClaim(7, PieceOf(Claim))), PieceOf(Renewal));

        Assert.True(record is { Timeline: 3, Decisions: 2, Restarts: 1, UnprovenOn: 2, Slots: [{ Losses: 4 }, { IsPending: true }] });
        Assert.True(record is { Slots: [_, { IsOmitted: true }], Leaderless: [2] });
        Assert.True(report is { Timeline: 3, Kind: ReportKind.Complete, Claim: 7, IsRewritten: true, Seen: [7, 1] });
        Assert.Equal(new RepeatedWrites(12, new DateTimeOffset(2027, 1, 8, 17, 0, 0, TimeSpan.Zero)), repeats.Repeated);
        Assert.True(slot is { Claim.Predecessors: "c d", Witness: { HasStarted: true, Seen: [7, 1] } });
        SnapshotPiece[] written =
        [
            FailoverRecords.Of(record), FailoverRecords.Of(report), FailoverRecords.Of(repeats), SlotRecords.Of(slot.Claim!),
            SlotRecords.Renewal(slot.Renewals, slot.Cluster!, slot.Witness),
        ];
        Assert.Equal([Record, Report, Repeats, Claim, Renewal], written.Select(static piece => Encoding.UTF8.GetString(piece.Bytes.Span)));

        static SnapshotPiece PieceOf(string text) => new(Encoding.UTF8.GetBytes(text));
    }

    private static FailoverStep Decide(FailoverView view) =>
        FailoverRules.Decide(view, FailoverRules.NeededOf(view.Slots.Count, replicas: 3), Self, new HashSet<string> { Self.Address });

    private static FailoverView ViewOf(string reports) =>
        new(new ServerState(1, Timeline: 2, HasStandby: true), new FailoverRecord(Timeline: 1), [.. reports.Select(SlotOf)]);

    private static SlotView SlotOf(char letter, int index)
    {
        var claim = new SlotClaim(1, $"member{index + 1}", $"node{index + 1}", Process: index) { HasWriter = true };
        var kind = letter switch { 'U' => ReportKind.Unknown, 'S' => ReportKind.Short, _ => ReportKind.Complete };
        var report = new SlotReport(Timeline: 2, Decisions: 0, kind, claim.Number, claim.Address) { IsRewritten = letter == 'R' };
        return new SlotView(index + 1, claim)
        {
            Report = letter is '-' or 'V' ? null : report,
            IsReleased = letter == 'V',
            UnchangedFor = FailoverRules.VacancyWait,
        };
    }

    private static string Describe(FailoverStep step) => step.Next is not { Timeline: 2 } record
        ? $"{step.Wait}"
        : string.Join(' ', record.Slots.Select(static slot => slot.IsPending ? "pending" : slot.Losses > 0 ? "lost" : "kept"))
            + (record.Restarts > 0 ? ", restart" : "") + (record.MayNeedRecovery ? ", recovery" : "");
}
