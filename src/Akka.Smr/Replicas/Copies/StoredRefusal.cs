using System.Text;
using Akka.Event;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas.Copies;

/// <summary>Stores that a storage was refused as a copy, so that a restart does not turn the copy into a move.</summary>
/// <remarks>
/// The copy may share a database with the original. So the record is in the snapshot store, and names the address of the original, to which
/// it does not apply. Its sequence number is the index after the end of the copy's log. A log that has reached this index was continued by
/// the original or copied again, and the refusal does not apply to it either.
/// Slots have no such record: it would stop every later holder, and their members follow no copy anyway; see <see cref="MovedPeers"/>.
/// Version 1.4.0 has stored some for a slot's rightful holder.
/// </remarks>
internal sealed class StoredRefusal(ReplicaContext host)
{
    private SnapshotStoreClient? _store;
    private Action? _failedSave;
    private bool _hasWarned;

    private SnapshotStoreClient Store => _store ??= new SnapshotStoreClient(host.Context, host.Settings);

    /// <summary>Returns the persistence id of the record.</summary>
    public string IdOf(StorageId storage) => JournalIds.Refusal(host.Settings, storage);

    /// <summary>Reads the record.</summary>
    /// <param name="storage">The storage id.</param>
    /// <param name="last">The last index of the stored log.</param>
    /// <param name="done">Gets the address of the original if a refusal applies, and the reason if the store has failed.</param>
    public void Load(StorageId storage, LogIndex last, Action<string?, string?> done) => Store.LoadHighest(
        IdOf(storage),
        long.MaxValue,
        outcome => done(
            outcome.Found is SnapshotPiece piece && outcome.Number > last.Value
                && Encoding.UTF8.GetString(piece.Bytes.Span) is var originalAt && originalAt != host.Address ? originalAt : null,
            outcome.Failure));

    /// <summary>Writes the record for a log that ends at <paramref name="last"/>.</summary>
    public void Save(StorageId storage, LogIndex last, string originalAt) =>
        Store.Save(IdOf(storage), last.Value + 1, new SnapshotPiece(Encoding.UTF8.GetBytes(originalAt)), outcome =>
        {
            if (outcome.Failure is not { } failure)
                return;
            if (!_hasWarned)
            {
                host.Announce(
                    LogLevel.WarningLevel,
                    $"member {host.Settings.NodeName} could not store that it is a copy, and retries. Do not restart it while the "
                    + "original is down, because it would then replace the original.",
                    $"The snapshot store has failed: {failure}");
            }

            (_hasWarned, _failedSave) = (true, () => Save(storage, last, originalAt));
        });

    /// <summary>Repeats the last write if it has failed.</summary>
    public void RetrySave()
    {
        var save = _failedSave;
        _failedSave = null;
        save?.Invoke();
    }

    /// <inheritdoc cref="SnapshotStoreClient.OnAnswered" />
    public void OnAnswered(SnapshotStoreCall.Answered answer) => _store?.OnAnswered(answer);
}
