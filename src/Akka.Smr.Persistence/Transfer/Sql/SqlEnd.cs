using System.Data.Common;
using Akka.Actor;

namespace Akka.Smr.Persistence.Transfer.Sql;

/// <summary>The tables of Akka.Persistence.Sql as the source of an import or the target of an export.</summary>
/// <remarks>
/// An export removes rows that its source lacks, so it must never run on other data. It starts only on empty tables, and keeps its source
/// and its last offset in a table of its own until it is complete.
/// </remarks>
internal sealed class SqlEnd(SqlDatabase database, SqlEvents events, SqlSnapshots? snapshots, SqlTable export, string journal)
    : ITransferEnd
{
    private long _copied;

    public bool KeepsWriters => events.KeepsWriters;

    public static async Task<SqlEnd> Open(
        ActorSystem system, DbConnection connection, SqlTables tables, string journal, CancellationToken cancellation)
    {
        var database = await SqlDatabase.Open(connection, cancellation).ConfigureAwait(false);
        var events = await SqlEvents.Open(database, tables, system).ConfigureAwait(false);
        SqlSnapshots? snapshots = null;
        if (tables.Snapshots is { } mapping)
        {
            var other = await SqlDatabase.Open(tables.SnapshotConnection ?? connection, cancellation).ConfigureAwait(false);
            snapshots = new SqlSnapshots(other, await other.Table(mapping, "snapshot").ConfigureAwait(false), system);
        }

        var export = await database.Table(tables.Journal, "journal", "_smr_export").ConfigureAwait(false);
        return new SqlEnd(database, events, snapshots, export, journal);
    }

    public Task<long> LastOffset() => events.LastOffset();

    public async Task<string> Fingerprint() => await events.Fingerprint().ConfigureAwait(false)
        + (snapshots is null ? "" : $" {await snapshots.Fingerprint().ConfigureAwait(false)}");

    public Task<IReadOnlyList<TransferredEvent>> ReadEvents(long after, long upTo) => events.Read(after, upTo);

    public IAsyncEnumerable<IReadOnlyList<HighestNumber>> HighestNumbers() => events.HighestNumbers();

    public IAsyncEnumerable<IReadOnlyList<SnapshotKey>> SnapshotKeys() => snapshots!.Keys();

    public Task<IReadOnlyList<long?>> SnapshotTimestamps(IReadOnlyList<SnapshotKey> keys) => snapshots!.Timestamps(keys);

    public Task<TransferredSnapshot?> LoadSnapshot(SnapshotKey key) => snapshots!.Load(key);

    public Task PutSnapshot(TransferredSnapshot snapshot) => snapshots!.Put(snapshot);

    public Task RemoveSnapshot(SnapshotKey key) => snapshots!.Remove(key);

    public async Task<long> Begin()
    {
        if (!export.Exists)
        {
            await BeginFirst().ConfigureAwait(false);
            return 0;
        }

        var states = await database.Query(
            $"SELECT journal, copied FROM {export}", static row => (row.GetString(0), SqlDatabase.Number(row, 1))).ConfigureAwait(false);
        (var source, _copied) = states.FirstOrDefault();
        if (source != journal)
            throw new JournalTransferException(
                $"The table {events.Table} holds an export of the journal \"{source}\", not of \"{journal}\". Export into other tables.");
        if (await events.LastRow().ConfigureAwait(false) is var last && last > _copied)
            throw new JournalTransferException(
                $"The table {events.Table} has an event at offset {last}, but the export has only reached {_copied}. Another writer uses "
                + "the table, and the export would overwrite its events. Export into other tables.");
        await events.RemoveHighestNumbers().ConfigureAwait(false);
        return _copied;
    }

    public async Task PutEvents(IReadOnlyList<TransferredEvent> page)
    {
        var copied = Math.Max(_copied, page[^1].Offset);
        await database.InTransaction(async () =>
        {
            await events.Remove(page.Select(static one => one.Offset).Where(offset => offset <= _copied)).ConfigureAwait(false);
            await events.Insert(page).ConfigureAwait(false);
            await database.Execute($"UPDATE {export} SET copied = @p0", copied).ConfigureAwait(false);

            // A writer that starts too early then adds rows after the copied ones, where Begin finds them.
            await events.ContinueAfter(copied).ConfigureAwait(false);
        }).ConfigureAwait(false);
        _copied = copied;
    }

    public Task RemoveEvents(IReadOnlyList<long> offsets) => database.InTransaction(() => events.Remove(offsets));

    public Task RaiseHighestNumbers(IReadOnlyList<HighestNumber> numbers) => database.InTransaction(() => events.Raise(numbers));

    public Task Complete(long lastOffset) => database.InTransaction(async () =>
    {
        await events.ContinueAfter(lastOffset).ConfigureAwait(false);
        await database.Execute($"DROP TABLE {export}").ConfigureAwait(false);
    });

    private async Task BeginFirst()
    {
        var used = await database.Scalar($"SELECT 1 FROM {events.Table} LIMIT 1").ConfigureAwait(false) > 0 ? events.Table
            : snapshots is not null && !await snapshots.IsEmpty().ConfigureAwait(false) ? snapshots.Table
            : null;
        if (used is not null)
            throw new JournalTransferException(
                $"The table {used} is not empty: an application uses it, or an export into it has finished. Export into empty tables.");
        await database.InTransaction(async () =>
        {
            await database.Execute($"CREATE TABLE {export} (journal TEXT NOT NULL, copied BIGINT NOT NULL)").ConfigureAwait(false);
            await database.Execute($"INSERT INTO {export} VALUES (@p0, 0)", journal).ConfigureAwait(false);
        }).ConfigureAwait(false);
    }
}
