using Akka.Persistence.Log.Snapshots;
using Akka.Shared;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Sqlite;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Cli.Storage;

/// <summary>
/// Checks every checksum in a data folder, and that each replica has its current snapshot and all the records that it has acknowledged.
/// </summary>
internal sealed class FolderCheck(DataFolder folder)
{
    private readonly Dictionary<(string Id, long Number), PieceSummary> _pieces = [];
    private readonly Dictionary<string, (long Number, SnapshotManifest Manifest)> _manifests = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _ownMarks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _sharedMarks = new(StringComparer.Ordinal);
    private readonly List<string> _absentTables = [];
    private long _records;
    private long _entries;

    /// <summary>Runs all checks, and reports the completed and the total number of steps.</summary>
    public static CheckResult Run(DataFolder folder, Action<long, long> report)
    {
        var check = new FolderCheck(folder);
        var snapshots = Path.Combine(folder.Path, "snapshots");
        var files = Paths.IsFolder(snapshots) ? Directory.GetFiles(snapshots, "*.snapshot", SearchOption.AllDirectories) : [];
        List<(string Subject, Action Run)> steps =
        [
            .. files.Order(StringComparer.Ordinal).Select(
                file => Step(Path.GetRelativePath(folder.Path, file), () => check.ReadFile(file))),
            .. folder.Ids.Except(folder.Replicas.Select(static replica => replica.RecordsId))
                .Select(id => Step(id, () => check._records += folder.EventsOf(id).LongCount())),
            .. folder.Replicas.Select(replica => Step(replica.ToString(), () => check.CheckReplica(replica))),
        ];
        foreach (var (index, step) in steps.Index())
        {
            folder.Check(step.Subject, step.Run);
            report(index + 1, steps.Count);
        }

        return new CheckResult(folder.Replicas.Count, check._records, check._entries, files.Length, folder.Problems, check._absentTables);

        static (string, Action) Step(string subject, Action run) => (subject, run);
    }

    private void ReadFile(string file)
    {
        var stored = StoredSnapshot.Read(file, File.ReadAllBytes(file));
        if (Path.GetFileNameWithoutExtension(file) != $"{stored.SequenceNr}")
            throw new InvalidDataException($"It holds snapshot {stored.SequenceNr} of {stored.Id}, so it was renamed or copied there.");

        // The registry of storage owners has a header of its own, and other persistent actors have other formats.
        if (stored.Id is not ['s', 'm', 'r', ':' or '-', ..]
            || stored.Payload.Bytes is not [(byte)'s', (byte)'m', (byte)'r', not (byte)'-', ..])
            return;
        switch (StorageEnvelope.Read(stored.Payload.Bytes))
        {
            case SnapshotPiece piece:
                _pieces[(stored.Id, stored.SequenceNr)] = StoredChecks.SummaryOf(piece);
                break;
            case SnapshotManifest manifest when stored.SequenceNr > _manifests.GetValueOrDefault(stored.Id).Number:
                _manifests[stored.Id] = (stored.SequenceNr, manifest);
                break;
            case HighWaterMark mark:
                _ownMarks[stored.Id] = Math.Max(_ownMarks.GetValueOrDefault(stored.Id), mark.Read().Number);
                break;
            case MarkList list:
                foreach (var (id, number) in list.Marks)
                    _sharedMarks[id] = Math.Max(_sharedMarks.GetValueOrDefault(id), number);
                break;
        }
    }

    private void CheckReplica(StoredReplica replica)
    {
        if (folder.TryReplay(replica) is not { } log)
            return;
        _records += log.Records;
        _entries += log.State?.Entries.Count ?? 0;
        StoredChecks.CheckEntries(log.State?.Entries ?? []);

        var markId = JournalIds.Mark(replica.Settings, replica.Self.Storage);
        if (!_ownMarks.TryGetValue(markId, out var mark) && log.LastRecord > 0)
            throw new InvalidDataException("Its high-water mark is missing, so the snapshots folder is incomplete or from another node.");
        mark = Math.Max(mark, _sharedMarks.GetValueOrDefault(markId));
        if (mark > log.LastRecord)
            throw new InvalidDataException(
                $"The journal ends with record {log.LastRecord}, but record {mark} was acknowledged: the last records are missing.");

        if (log.State?.Snapshot is not { Length: > 0 } snapshot)
            return;
        CheckSnapshot(new SnapshotIds(replica.Settings, replica.Self.Storage).Of(SnapshotName.Of(snapshot)), snapshot);

        // The tool does not know the node's tables.folder, so an absent file need not be lost.
        var tables = Path.Combine(folder.Path, "tables");
        if (TableMarker.Is(snapshot)
            && !OfflineTableCheck.TryRun(tables, replica.Settings, snapshot.Group, replica.Self.Storage, snapshot.Id.Index.Value))
            _absentTables.Add(replica.Group);
    }

    private void CheckSnapshot(string id, SnapshotMeta snapshot)
    {
        var name = $"its snapshot at index {snapshot.Id.Index}";
        if (!_manifests.TryGetValue(id, out var found) || found.Manifest.Snapshot.Transfer != snapshot.Transfer)
            throw new InvalidDataException($"The manifest of {name} is missing or corrupt.");
        foreach (var (index, expected) in found.Manifest.Pieces.Index())
        {
            if (_pieces.GetValueOrDefault((id, SnapshotNumbers.Piece(SnapshotNumbers.AttemptOf(found.Number), index))) != expected)
                throw new InvalidDataException($"Piece {index} of {name} is missing or corrupt.");
        }
    }
}

/// <summary>The amount of data that was checked, the problems in it, and the groups whose table files were not found.</summary>
internal sealed record CheckResult(
    int Replicas, long Records, long Entries, int SnapshotFiles, IReadOnlyList<string> Problems, IReadOnlyList<string> AbsentTables);
