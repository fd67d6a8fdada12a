using Akka.Persistence.Query;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Clients;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Clients;

/// <summary>Stores the events of one source in a ledger. A repeated append finds another position, and so has no effect.</summary>
internal sealed class EventSink(LedgerCalls calls, string source, Func<object, byte[]> encode) : IExportSink
{
    private const int FramingBytes = 32;

    // A standby waits until its site is the primary.
    private readonly RetryLoop _retries = new(calls.System, TimeSpan.FromSeconds(1))
    {
        AlsoAfter = static failure => failure
            is SmrUnknownOutcomeException or SmrRejectedException { Reason: SmrRejection.NotPrimary or SmrRejection.StateTooOld },
    };

    public string Group => calls.Transport.Group;

    public async Task<ExportState> Load(CancellationToken cancellation)
    {
        var query = new GetSourcePosition { Source = source };
        var read = await _retries.Run(() => calls.Query<SourcePosition>(query, null, cancellation), cancellation).ConfigureAwait(false);
        return new ExportState([.. read.Reply!.Feeds.Select(static at => new ExportMark(at.Feed, at.Sequence, at.Timestamp))]);
    }

    public async Task<ExportState?> Append(ExportState expected, IReadOnlyList<ExportedEvent> events, CancellationToken cancellation)
    {
        var (command, bytes) = (new AppendEvents(), 0);
        for (var i = 0; i < events.Count; i++)
        {
            var entry = encode(events[i].Envelope);
            if (LedgerEntry.FindProblem(entry) is { } problem)
                throw new InvalidOperationException($"An event of the {source} cannot be appended. {problem}");
            if (i > 0 && bytes + entry.Length > LedgerEntry.MaxBytes)
            {
                if (await Store(expected, command, [.. events[i - 1].Marks], cancellation).ConfigureAwait(false) is not { } stored)
                    return null;
                (expected, command, bytes) = (stored, new AppendEvents(), 0);
            }

            command.Entries.Add(ByteString.CopyFrom(entry));
            command.Events.Add(IdOf(events[i].Envelope));
            bytes += entry.Length + FramingBytes;
        }

        return await Store(expected, command, [.. events[^1].Marks], cancellation).ConfigureAwait(false);
    }

    public async Task<ExportState?> Skip(ExportState expected, IReadOnlyList<ExportMark> nearest, CancellationToken cancellation)
    {
        var (before, after) = (SequencesOf(expected.Marks), SequencesOf(nearest));
        var gaps = before.Keys.Union(after.Keys).Order()
            .Select(id => new Gap { Feed = id, Recorded = before.GetValueOrDefault(id), ResumesAfter = after.GetValueOrDefault(id) })
            .Where(static gap => gap.Recorded != gap.ResumesAfter);
        var command = new AppendEvents { Gaps = { gaps } };
        return command.Gaps.Count == 0 ? expected : await Store(expected, command, nearest, cancellation).ConfigureAwait(false);
    }

    private static FeedPosition IdOf(object envelope) => envelope is RegionEvent ofRegion
        ? new FeedPosition { Feed = ofRegion.Shard, Sequence = ofRegion.Offset, Timestamp = ofRegion.Happened.At.UtcTicks }
        : new FeedPosition { Sequence = ((EventEnvelope)envelope).SequenceNr, Timestamp = ((EventEnvelope)envelope).Timestamp };

    private static Dictionary<int, long> SequencesOf(IEnumerable<ExportMark> marks) =>
        marks.ToDictionary(static mark => mark.Feed, static mark => mark.Sequence);

    private static SourcePosition PositionOf(IEnumerable<ExportMark> marks) => new()
    {
        Feeds = { marks.Select(static at => new FeedPosition { Feed = at.Feed, Sequence = at.Sequence, Timestamp = at.Timestamp }) },
    };

    private async Task<ExportState?> Store(
        ExportState expected, AppendEvents command, IReadOnlyList<ExportMark> marks, CancellationToken cancellation)
    {
        (command.Source, command.Position) = (source, PositionOf(marks));
        command.ExpectedHash = Statements.HashOf(PositionOf(expected.Marks));
        var (reply, _) = await _retries.Run(() => calls.Execute(command, cancellation), cancellation).ConfigureAwait(false);
        return reply is Refused ? null : new ExportState(marks);
    }
}
