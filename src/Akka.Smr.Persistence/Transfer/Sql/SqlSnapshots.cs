using Akka.Actor;
using static Akka.Smr.Persistence.Transfer.Sql.SqlDatabase;

namespace Akka.Smr.Persistence.Transfer.Sql;

/// <summary>The snapshots in the table of Akka.Persistence.Sql.</summary>
internal sealed class SqlSnapshots(SqlDatabase database, SqlTable table, ActorSystem system)
{
    private const int PageRows = 500;

    private readonly string _id = table.Required()["persistence-id"];
    private readonly string _number = table["sequence-number"];
    private readonly string _created = table["created"];

    public SqlTable Table => table;

    private string[] Columns => [_id, _number, _created, table["serializerId"], table["manifest"], table["snapshot"]];

    private string OfKey => $"FROM {table} WHERE {_id} = @p0 AND {_number} = @p1";

    public async Task<bool> IsEmpty() => await database.Scalar($"SELECT 1 FROM {table} LIMIT 1").ConfigureAwait(false) == 0;

    public async Task<string> Fingerprint() => (await database.Query(
        $"SELECT COUNT(*), MAX({_created}) FROM {table}", static row => $"{Number(row, 0)} {Number(row, 1)}").ConfigureAwait(false))[0];

    public async IAsyncEnumerable<IReadOnlyList<SnapshotKey>> Keys()
    {
        for (var after = new SnapshotKey("", long.MinValue, 0); ;)
        {
            var page = await database.Query(
                $"SELECT {_id}, {_number}, {_created} FROM {table} WHERE ({_id}, {_number}) > (@p0, @p1) "
                    + $"ORDER BY {_id}, {_number} LIMIT {PageRows}",
                KeyOf,
                after.PersistenceId,
                after.SequenceNr).ConfigureAwait(false);
            if (page.Count == 0)
                yield break;
            yield return page;
            after = page[^1];
        }
    }

    public async Task<IReadOnlyList<long?>> Timestamps(IReadOnlyList<SnapshotKey> keys)
    {
        var timestamps = new List<long?>(keys.Count);
        foreach (var key in keys)
        {
            var found = await database.Query($"SELECT {_created} {OfKey}", static row => Number(row, 0), key.PersistenceId, key.SequenceNr)
                .ConfigureAwait(false);
            timestamps.Add(found is [var timestamp] ? timestamp : null);
        }

        return timestamps;
    }

    public async Task<TransferredSnapshot?> Load(SnapshotKey key) => (await database.Query(
        $"SELECT {string.Join(", ", Columns)} {OfKey}",
        row => new TransferredSnapshot(
            KeyOf(row), row.IsDBNull(3) ? LegacySerializer.IdFor(Text(row, 4), system) : (int)Number(row, 3), Text(row, 4), Bytes(row, 5)),
        key.PersistenceId,
        key.SequenceNr).ConfigureAwait(false)).FirstOrDefault();

    public Task Put(TransferredSnapshot snapshot) => database.InTransaction(async () =>
    {
        var key = snapshot.Key;
        await Remove(key).ConfigureAwait(false);
        object[] row =
            [key.PersistenceId, key.SequenceNr, key.Timestamp, snapshot.SerializerId, snapshot.Manifest, snapshot.Payload.ToArray()];
        await database.Insert(table, Columns, [row]).ConfigureAwait(false);
    });

    public Task Remove(SnapshotKey key) => database.Execute($"DELETE {OfKey}", key.PersistenceId, key.SequenceNr);

    private static SnapshotKey KeyOf(System.Data.Common.DbDataReader row) => new(row.GetString(0), Number(row, 1), Number(row, 2));
}
