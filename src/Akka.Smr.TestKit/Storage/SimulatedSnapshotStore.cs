using System.Globalization;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Snapshot;

namespace Akka.Smr.TestKit.Storage;

/// <summary>The snapshot store of a simulated node. Stores snapshots on the node's disk, using the real serializers.</summary>
internal sealed class SimulatedSnapshotStore(Config config) : SnapshotStore
{
    private readonly DiskCalls _calls = new(Context.System, config);

    private DiskFile File => _calls.Disk.Snapshots;

    protected override async Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        await _calls.Read($"snapshot {persistenceId}").ConfigureAwait(false);
        foreach (var (number, bytes) in File.Rows.Of(persistenceId).Reverse())
        {
            var row = StoredRow.Read(bytes);
            var metadata = MetadataOf(persistenceId, number, row);
            if (Matches(criteria, metadata))
                return new SelectedSnapshot(metadata, _calls.Decode(row.Payload));
        }

        return null;
    }

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var row = new StoredRow(false, metadata.Timestamp.Ticks, "", _calls.Encode(snapshot)).Write();
        return _calls.Write(File, [new RowChange(RowChangeKind.Put, metadata.PersistenceId, metadata.SequenceNr, row)]);
    }

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) => Delete(
        metadata.PersistenceId,
        string.Create(CultureInfo.InvariantCulture, $"delete {metadata.PersistenceId}@{metadata.SequenceNr}"),
        found =>
            found.SequenceNr == metadata.SequenceNr && (metadata.Timestamp == DateTime.MinValue || found.Timestamp <= metadata.Timestamp));

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        Delete(
        persistenceId,
        string.Create(CultureInfo.InvariantCulture, $"delete {persistenceId}@{criteria.MinSequenceNr}..{criteria.MaxSequenceNr}"),
        found => Matches(criteria, found));

    private static bool Matches(SnapshotSelectionCriteria criteria, SnapshotMetadata found) =>
        found.SequenceNr <= criteria.MaxSequenceNr && found.Timestamp <= criteria.MaxTimeStamp
        && found.SequenceNr >= criteria.MinSequenceNr && found.Timestamp >= (criteria.MinTimestamp ?? DateTime.MinValue);

    private static SnapshotMetadata MetadataOf(string persistenceId, long number, StoredRow row) =>
        new(persistenceId, number, new DateTime(row.Timestamp, DateTimeKind.Utc));

    private Task Delete(string persistenceId, string what, Func<SnapshotMetadata, bool> predicate) => _calls.Remove(File, what, rows =>
    [
        .. rows.Of(persistenceId)
            .Where(row => predicate(MetadataOf(persistenceId, row.Key, StoredRow.Read(row.Value))))
            .Select(row => new RowChange(RowChangeKind.Put, persistenceId, row.Key, null)),
    ]);
}
