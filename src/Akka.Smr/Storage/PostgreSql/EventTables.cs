using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>The events of one journal instance, each in the table that a <see cref="TableChoice{T}"/> gives its persistence id.</summary>
internal sealed class EventTables
{
    private readonly TableChoice<EventTable>? _choice;

    public EventTables(PostgreSqlDatabase database, SqlPluginSettings settings)
    {
        Configured = new EventTable(database, settings, settings.JournalTable);
        if (OwnTableRules.NameFor(settings) is { } own)
            _choice = new TableChoice<EventTable>(Configured, new EventTable(database, settings, own));
    }

    /// <summary>True if a new group's events may go to another table than <see cref="Configured"/>.</summary>
    public bool MayUseOwnTable => _choice is not null;

    public EventTable Configured { get; }

    public PostgreSqlDatabase Database => Configured.Database;

    public async Task<long> ReadHighest(string id, SqlStatement? guard = null) =>
        await (await TableOf(id).ConfigureAwait(false)).ReadHighest(id, guard).ConfigureAwait(false);

    /// <inheritdoc cref="EventTable.Read" />
    public async Task<List<EventRow>> Read(string id, long from, long to, long max, SqlStatement? guard = null) =>
        await (await TableOf(id).ConfigureAwait(false)).Read(id, from, to, max, guard).ConfigureAwait(false);

    /// <summary>Returns the statements for the changes of events. Other changes are ignored.</summary>
    public async ValueTask<IEnumerable<SqlStatement>> StatementsOf(IEnumerable<RowChange> changes)
    {
        var placed = new List<(EventTable Table, RowChange Change)>();
        foreach (var ofId in changes.Where(static change => change is EventRow or EventDeletion).GroupBy(static one => one.PersistenceId))
        {
            var table = await TableOf(ofId.Key).ConfigureAwait(false);
            placed.AddRange(ofId.Select(change => (table, change)));
        }

        return placed.GroupBy(static one => one.Table, static one => one.Change).SelectMany(static some => some.Key.StatementsOf(some));
    }

    /// <summary>Returns the table that has the rows of an id, or else the table for its first row. The table exists.</summary>
    public async ValueTask<EventTable> TableOf(string id)
    {
        var table = _choice is null ? Configured : await _choice.TableOf(id).ConfigureAwait(false);
        await table.Ensure().ConfigureAwait(false);
        return table;
    }
}
