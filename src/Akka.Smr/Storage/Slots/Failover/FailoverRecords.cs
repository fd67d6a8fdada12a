using System.Globalization;
using System.Runtime.Serialization;
using Akka.Smr.Protocol.Records;
using static System.FormattableString;

namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>The stored forms of a <see cref="FailoverRecord"/> and a <see cref="SlotReport"/>, as lines of text.</summary>
internal static class FailoverRecords
{
    private const string RecordFormat = "failover 1";
    private const string ReportFormat = "report 1";
    private const string SlotLine = "slot";
    private const string NodeLine = "node";
    private const string LeaderlessLine = "leaderless";
    private const string RepeatedLine = "repeated";

    /// <summary>The persistence id of the record in the snapshot store.</summary>
    public static string IdOf(GroupSettings settings) => $"smr:=failover:{settings.Name}";

    /// <summary>The persistence id of a slot's report in the snapshot store.</summary>
    public static string ReportIdOf(GroupSettings settings, int slot) => Invariant($"smr:=report:{settings.Name}:{slot}");

    public static SnapshotPiece Of(FailoverRecord record) => SlotRecords.Join(
    [
        RecordFormat,
        Show(record.Timeline, record.Decisions, record.Restarts, record.UnprovenOn),
        .. record.Slots.Select(static slot => $"{SlotLine} {Show(slot.Losses, slot.IsPending ? 1 : 0, slot.IsOmitted ? 1 : 0)}"),
        .. record.Leaderless.Select(static slot => $"{LeaderlessLine} {Show(slot)}"),
        .. record.Arrivals.Select(
            static node => $"{NodeLine} {node.Address} {Show(node.Timeline, node.Erased?.Slot ?? 0, node.Erased?.Number ?? 0)}"),
    ]);

    public static SnapshotPiece Of(SlotReport report) => SlotRecords.Join(
    [
        ReportFormat,
        Show(report.Timeline, report.Decisions, (long)report.Kind, report.Claim, report.IsRewritten ? 1 : 0, report.CompleteOn),
        report.Address,
        Show([.. report.Seen]),
        .. LinesOf(report.Repeated),
    ]);

    /// <summary>Throws <see cref="SerializationException"/> if the row has another format.</summary>
    public static FailoverRecord ReadRecord(long version, object stored)
    {
        if (SlotRecords.Split(stored) is not [RecordFormat, var head, .. var rest]
            || Parse(head) is not [var timeline, var decisions, var restarts, var unprovenOn, ..])
            throw Unknown();
        var lines = Array.ConvertAll(rest, static line => line.Split(' ', 2));
        return new FailoverRecord(timeline)
        {
            Version = version,
            Decisions = decisions,
            Restarts = restarts,
            UnprovenOn = unprovenOn,
            Leaderless = [.. lines.Where(static line => line is [LeaderlessLine, _]).Select(static line => (int)Parse(line[1])[0])],
            Slots = [.. lines.Where(static line => line is [SlotLine, _]).Select(static line => ReadStanding(line[1]))],
            Arrivals = [.. lines.Where(static line => line is [NodeLine, _]).Select(static line => ReadArrival(line[1]))],
        };
    }

    /// <summary>Throws <see cref="SerializationException"/> if the row has another format.</summary>
    public static SlotReport ReadReport(object stored) =>
        SlotRecords.Split(stored) is [ReportFormat, var head, var address, var seen, .. var rest]
        && Parse(head) is [var timeline, var decisions, var kind, var claim, var isRewritten, var completeOn, ..]
            ? new SlotReport(timeline, decisions, (ReportKind)kind, claim, address)
            {
                IsRewritten = isRewritten != 0,
                CompleteOn = completeOn,
                Seen = Parse(seen),
                Repeated = rest is [var line, ..] && line.Split(' ', 2) is [RepeatedLine, var numbers] ? ReadRepeated(numbers) : default,
            }
            : throw Unknown();

    private static string[] LinesOf(RepeatedWrites repeated) =>
        repeated.Count == 0 ? [] : [$"{RepeatedLine} {Show(repeated.Count, repeated.Since?.ToUnixTimeMilliseconds() ?? 0)}"];

    private static RepeatedWrites ReadRepeated(string text) => Parse(text) is [var count, var since, ..]
        ? new RepeatedWrites(count, since == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(since))
        : throw Unknown();

    private static SlotStanding ReadStanding(string text) => Parse(text) is [var losses, var isPending, var isOmitted, ..]
        ? new SlotStanding(losses, isPending != 0) { IsOmitted = isOmitted != 0 }
        : throw Unknown();

    private static Arrival ReadArrival(string text) =>
        text.Split(' ', 2) is [var address, var numbers] && Parse(numbers) is [var timeline, var slot, var claim, ..]
            ? new Arrival(timeline, address, slot == 0 ? null : new ErasedClaim((int)slot, claim))
            : throw Unknown();

    private static string Show(params long[] numbers) => string.Join(' ', numbers.Select(static number => Invariant($"{number}")));

    private static long[] Parse(string text) => Array.ConvertAll(
        text.Split(' '), static word => long.TryParse(word, CultureInfo.InvariantCulture, out var number) ? number : throw Unknown());

    private static SerializationException Unknown() => new("a record of the database's failover has an unknown format");
}
