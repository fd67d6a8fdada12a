using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>The journal of a group on PostgreSQL. It has the settings and rows of Akka.Persistence.Sql, but its own transactions.</summary>
internal sealed class PostgreSqlJournal : AsyncWriteJournal
{
    private readonly EventTables _tables;
    private readonly RowSerializer _serializer;
    private readonly WriteQueue _writes;
    private readonly int _replayBatchSize;

    public PostgreSqlJournal()
    {
        // Akka.Persistence names a plugin's actor after its section.
        var id = Self.Path.Name;
        var storage = PostgreSqlStorage.Of(Context.System);
        _tables = storage.Journal(id)!;
        _serializer = storage.SerializerOf(id);
        _replayBatchSize = SqlPluginSettings.OfJournal(Context.System.Settings.Config, id).Section.GetInt("replay-batch-size");
        _writes = new WriteQueue(Commit);
    }

    public override async Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        while (max > 0 && fromSequenceNr <= toSequenceNr)
        {
            var wanted = Math.Min(max, _replayBatchSize);
            var rows = await _tables.Read(persistenceId, fromSequenceNr, toSequenceNr, wanted).ConfigureAwait(false);
            rows.ForEach(row => recoveryCallback(_serializer.EventOf(row)));
            if (rows.Count < wanted)
                return;
            fromSequenceNr = rows[^1].SequenceNr + 1;
            max -= rows.Count;
        }
    }

    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        await _writes.AfterWritesOf(persistenceId).ConfigureAwait(false);
        return await _tables.ReadHighest(persistenceId).ConfigureAwait(false);
    }

    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var rows = new List<RowChange>();
        var rejections = messages.Select(write => TrySerialize(write, rows)!).ToImmutableList();
        if (rows.Count > 0)
            await _writes.Add(rows, cancellationToken).ConfigureAwait(false);
        return rejections;
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        _writes.Add([new EventDeletion(persistenceId, toSequenceNr)], cancellationToken);

    protected override void PostStop()
    {
        _writes.Stop();
        base.PostStop();
    }

    private Exception? TrySerialize(AtomicWrite write, List<RowChange> rows)
    {
        try
        {
            rows.AddRange(((IEnumerable<IPersistentRepresentation>)write.Payload).Select(_serializer.RowOf).ToList());
            return null;
        }
        catch (Exception rejection) when (rejection is not OutOfMemoryException)
        {
            return rejection;
        }
    }

    private async Task Commit(IReadOnlyList<RowChange> changes) =>
        await _tables.Database.Commit([.. await _tables.StatementsOf(changes).ConfigureAwait(false)]).ConfigureAwait(false);
}
