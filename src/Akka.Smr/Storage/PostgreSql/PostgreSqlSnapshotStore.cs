using System.Runtime.CompilerServices;
using Akka.Persistence;
using Akka.Persistence.Snapshot;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>The snapshot store that goes with the <see cref="PostgreSqlJournal"/>.</summary>
internal sealed class PostgreSqlSnapshotStore : SnapshotStore
{
    private readonly ConditionalWeakTable<SnapshotMetadata, object?> _failedSaves = [];
    private readonly SnapshotTable _table;
    private readonly RowSerializer _serializer;
    private readonly WriteQueue _writes;

    public PostgreSqlSnapshotStore()
    {
        var storage = PostgreSqlStorage.Of(Context.System);
        _table = storage.SnapshotStore(Self.Path.Name)!;
        _serializer = storage.SerializerOf(Self.Path.Name);
        _writes = new WriteQueue(Commit);
    }

    protected override async Task<SelectedSnapshot> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        await _writes.AfterWritesOf(persistenceId).ConfigureAwait(false);
        var row = await _table.Read(persistenceId, SnapshotRange.Of(criteria)).ConfigureAwait(false);
        return row is null ? null! : _serializer.SnapshotOf(row);
    }

    // It is asynchronous so that the failure of a serializer fails the task.
    protected override async Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken) =>
        await _writes.Add([_serializer.RowOf(metadata, snapshot)], cancellationToken).ConfigureAwait(false);

    protected override bool ReceivePluginInternal(object message)
    {
        if (message is SaveSnapshotFailure failure)
            _failedSaves.AddOrUpdate(failure.Metadata, null);
        return false;
    }

    /// <summary>
    /// Akka.Persistence deletes a snapshot whose save has failed. A save is atomic here, so that would only destroy the snapshot that it
    /// was to replace, such as the only high-water mark.
    /// </summary>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) => _failedSaves.Remove(metadata)
        ? Task.CompletedTask
        : _writes.Add([new SnapshotDeletion(metadata.PersistenceId, SnapshotRange.Of(metadata))], cancellationToken);

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        _writes.Add([new SnapshotDeletion(persistenceId, SnapshotRange.Of(criteria))], cancellationToken);

    protected override void PostStop()
    {
        _writes.Stop();
        base.PostStop();
    }

    private async Task Commit(IReadOnlyList<RowChange> changes)
    {
        await _table.Ensure().ConfigureAwait(false);
        await _table.Database.Commit([.. _table.StatementsOf(changes)]).ConfigureAwait(false);
    }
}
