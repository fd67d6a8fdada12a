using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Clients;

/// <summary>Sends an atomic write with so many events that one command for all their rows would hold up the other actors.</summary>
internal static class LongWrite
{
    /// <summary>The most rows, of events and of their tags, that an <see cref="Append"/> stores.</summary>
    public const int RowsPerAppend = 5000;

    private const int RowsPerPart = 2000;

    // The most that a part adds to the size of each event.
    private const int FramingBytes = 4;

    /// <summary>Returns true if a write needs parts. Invalid sequence numbers are left to the check of an <see cref="Append"/>.</summary>
    public static bool IsLong(Append append) => append.Events.Sum(RowsOf) > RowsPerAppend && append.Events[^1].SequenceNr < long.MaxValue
        && append.Events.Zip(append.Events.Skip(1)).All(static pair => pair.First.SequenceNr < pair.Second.SequenceNr);

    /// <summary>Stores a write whose large payloads are staged, and returns the reply of an <see cref="Append"/>.</summary>
    public static async Task<object?> Execute(JournalClient client, Append append)
    {
        var (reader, id, last) = (new EventReader(client), append.PersistenceId, append.Events[^1].SequenceNr);
        if (!(await reader.Stream(id).ConfigureAwait(false)).Value.TakesParts)
            return await client.Execute(append).ConfigureAwait(false);
        var commit = await Stage(client, append).ConfigureAwait(false);
        object? reply;
        while ((reply = await client.Execute(commit).ConfigureAwait(false)) is false)
            await client.StoreNextPart().ConfigureAwait(false);
        if (reply is Mark)
        {
            // The write is committed. The wait for its last row only keeps a writer from getting ahead of the readers.
            Task stored = client.Query<Page>(reader.Range(Listing.Stream, id, last - 1, last));
            await stored.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return reply;
    }

    /// <summary>Stages the events of a write, and returns the command that commits them.</summary>
    public static async Task<AppendParts> Stage(JournalClient client, Append append) => new()
    {
        PersistenceId = append.PersistenceId,
        Fence = append.Fence,
        Parts = await client.Blobs.StageParts([.. Split(append.Events)]).ConfigureAwait(false),
        Events = append.Events.Count,
        FirstSequenceNr = append.Events[0].SequenceNr,
        LastSequenceNr = append.Events[^1].SequenceNr,
        Payloads = { append.Events.Select(static row => row.Payload.Blob).OfType<Blob>() },
    };

    private static int RowsOf(EventRow row) => 1 + row.Tags.Count;

    private static IEnumerable<ByteString> Split(IEnumerable<EventRow> events)
    {
        var (part, rows, bytes) = (new EventsPart(), 0, 0);
        foreach (var row in events)
        {
            var size = row.CalculateSize() + FramingBytes;
            if (rows > 0 && (rows + RowsOf(row) > RowsPerPart || bytes + size > Limits.RowBytes))
            {
                yield return part.ToByteString();
                (part, rows, bytes) = (new EventsPart(), 0, 0);
            }

            part.Events.Add(row);
            (rows, bytes) = (rows + RowsOf(row), bytes + size);
        }

        yield return part.ToByteString();
    }
}
