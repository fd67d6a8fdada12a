using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <content>Archives the events of another source, such as a region, together with its positions in that source.</content>
internal sealed partial class JournalMachine
{
    private static string ArchiveKey(string source) => $"archive:{source}";

    private static ArchiveStop? StopOf(HeadRow head, string source) => head.Stops.FirstOrDefault(stop => stop.Source == source);

    private void DeclareArchives()
    {
        Change<AppendArchived>(
            command => Refusal() ?? (HasMarks && command.Stop is not null ? RecordStop(command) : AppendArchived(command)));
        Query<GetArchive>(query =>
            Refusal() ?? (object)new ArchiveRow(ArchiveOf(query.Source)) { Sweeping = IsSweeping, Stop = StopOf(Head, query.Source) });
    }

    private ArchiveRow ArchiveOf(string source) => ArchiveRow.Parser.ParseFrom(_meta.Get(ArchiveKey(source)) ?? []);

    private bool RecordStop(AppendArchived command)
    {
        var head = Head;
        if (command.Fingerprint != ArchiveOf(command.Source).Fingerprint() || StopOf(head, command.Source) is not null)
            return false;
        head.Stops.Add(command.Stop);
        Head = head;
        return true;
    }

    private object AppendArchived(AppendArchived append)
    {
        var (archive, head) = (ArchiveOf(append.Source), Head);
        if (archive.Revision != append.Revision || (HasMarks && append.HasFingerprint && append.Fingerprint != archive.Fingerprint()))
            return false;
        foreach (var archived in append.Events)
        {
            var id = archived.Row.PersistenceId;
            if (!TryClaim(archived.Row.Payload.Blob))
                return Fail(UploadExpired);
            if (archived.ErasesEarlier)
                DeleteTo(id, long.MaxValue);
            var stream = StreamOf(id);
            (stream.Highest, stream.Writer) = (Math.Max(stream.Highest + 1, archived.Row.SequenceNr), ArchiveKey(append.Source));
            PutEvent(NextOffset(head), new EventRow(archived.Row) { SequenceNr = stream.Highest }, stream);
            SetStream(id, stream);
        }

        if (StopOf(head, append.Source) is { } stop)
            head.Stops.Remove(stop);
        Head = head;
        _meta[ArchiveKey(append.Source)] = archive.Next(append.Positions).ToByteArray();
        return true;
    }
}
