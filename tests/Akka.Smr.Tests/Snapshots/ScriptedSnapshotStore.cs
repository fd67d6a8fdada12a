using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>
/// An in-memory snapshot store that a test can make fail, hang, respond late, lose data or return different bytes. Tests see the stored
/// objects rather than their bytes.
/// </summary>
public sealed class ScriptedSnapshotStore : SnapshotStore
{
    /// <summary>HOCON that makes this the system's snapshot store.</summary>
    public const string Config = """
        akka.persistence.snapshot-store {
          plugin = akka.persistence.snapshot-store.scripted
          scripted {
            class = "Akka.Smr.Tests.Snapshots.ScriptedSnapshotStore, Akka.Smr.Tests"
            circuit-breaker {
              max-failures = 1000000
              call-timeout = 1h
            }
          }
        }
        """;

    private readonly StoreScript _script = StoreScript.Of(Context.System);

    /// <inheritdoc />
    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) => _script.Run<SelectedSnapshot?>(
        new StoreCall(StoreOperation.Load, persistenceId, criteria.MaxSequenceNr, null),
        rows => rows.LastOrDefault(row => row.Key.Id == persistenceId && row.Key.Number <= criteria.MaxSequenceNr).Value,
        null);

    /// <inheritdoc />
    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken) => _script.Run(
        new StoreCall(StoreOperation.Save, metadata.PersistenceId, metadata.SequenceNr, StorageEnvelope.Read(snapshot)),
        rows =>
        {
            rows[(metadata.PersistenceId, metadata.SequenceNr)] = new SelectedSnapshot(metadata, StorageEnvelope.Read(snapshot));
            return 1;
        },
        0);

    /// <inheritdoc />
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) => _script.Run(
        new StoreCall(StoreOperation.Delete, metadata.PersistenceId, metadata.SequenceNr, null),
        rows => rows.Remove((metadata.PersistenceId, metadata.SequenceNr)) ? 1 : 0,
        0);

    /// <inheritdoc />
    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        _script.Run(
        new StoreCall(StoreOperation.DeleteUpTo, persistenceId, criteria.MaxSequenceNr, null),
        rows =>
        {
            List<(string, long)> meant = [.. rows.Keys.Where(key => key.Id == persistenceId && key.Number <= criteria.MaxSequenceNr)];
            meant.ForEach(key => rows.Remove(key));
            return meant.Count;
        },
        0);
}
