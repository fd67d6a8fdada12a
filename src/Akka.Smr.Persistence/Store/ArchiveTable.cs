using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <summary>Archives the events of another source, such as a region, together with its positions in that source.</summary>
internal sealed class ArchiveTable(JournalTables tables, OffsetMarks marks, EventTable events, BlobTable blobs)
{
    private const int CheckedUploads = 256;
    private const int MaxSources = 10_000;
    private const string Prefix = "archive:";
    private const string AfterPrefix = "archive;";

    public ArchiveRow Describe(string source) => new(RowOf(source))
    {
        Sweeping = tables.IsSweeping,
        Stop = StopOf(source),
        UploadExpiresAt = tables.Uploads.Range(CheckedUploads).Min(static row => (long?)UploadRow.Parser.ParseFrom(row.Value).ExpiresAt)
            ?? 0,
    };

    public ArchiveRow RowOf(string source) => ArchiveRow.Parser.ParseFrom(tables.Meta.Get(KeyOf(source)) ?? []);

    public ArchiveStop? StopOf(string source) => StopOf(tables.Head, source);

    /// <summary>Returns the regions that have archived events. The other sources have a '|' in their names.</summary>
    public IEnumerable<string> Regions() => tables.Meta.Scan(Prefix, AfterPrefix, MaxSources)
        .Select(static row => row.Key[Prefix.Length..]).Where(static source => !source.Contains('|', StringComparison.Ordinal));

    /// <summary>Stores a position as an append without events does.</summary>
    public void Move(string source, ArchivePosition position) => tables.Meta[KeyOf(source)] = RowOf(source).Next([position]).ToByteArray();

    public object Append(AppendArchived append)
    {
        if (marks.AreStored && append.Stop is not null)
            return RecordStop(append);
        var (archive, head) = (RowOf(append.Source), tables.Head);
        if (archive.Revision != append.Revision
            || (marks.AreStored && append.HasFingerprint && append.Fingerprint != archive.Fingerprint()))
        {
            return false;
        }

        foreach (var archived in append.Events)
        {
            var id = archived.Row.PersistenceId;
            if (!blobs.TryClaim(archived.Row.Payload.Blob))
                return BlobTable.Expired;
            if (archived.ErasesEarlier)
                events.DeleteTo(id, long.MaxValue);
            var stream = tables.StreamOf(id);
            (stream.Highest, stream.Writer) = (Math.Max(stream.Highest + 1, archived.Row.SequenceNr), KeyOf(append.Source));
            events.Put(marks.NextOffset(head), new EventRow(archived.Row) { SequenceNr = stream.Highest }, stream);
            tables.SetStream(id, stream);
        }

        if (StopOf(head, append.Source) is { } stop)
            head.Stops.Remove(stop);
        tables.Head = head;
        tables.Meta[KeyOf(append.Source)] = archive.Next(append.Positions).ToByteArray();
        return true;
    }

    private static string KeyOf(string source) => Prefix + source;

    private static ArchiveStop? StopOf(HeadRow head, string source) => head.Stops.FirstOrDefault(stop => stop.Source == source);

    private bool RecordStop(AppendArchived command)
    {
        var head = tables.Head;
        if (command.Fingerprint != RowOf(command.Source).Fingerprint() || StopOf(head, command.Source) is not null)
            return false;
        head.Stops.Add(command.Stop);
        tables.Head = head;
        return true;
    }
}
