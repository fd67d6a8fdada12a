using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.Sqlite;

/// <summary>A table of events in SQLite, and the instance of Akka.Persistence.Sql that creates, reads and writes it.</summary>
internal sealed class SqliteEventTable(SqlConnector connector, SqlPluginSettings settings, string name, string pluginId) : IEventTable
{
    private readonly string _id = SqlNames.Quote(settings.NameOf("journal.columns.persistence-id"));

    public string PluginId => pluginId;

    public Task<bool> HasId(string id) => HasRow($"{_id} = @p0", id);

    public async Task<bool> HasIdWith(string prefix, string other)
    {
        var condition = $"{_id} >= @p0 AND {_id} < @p0 || char(0x10FFFF)";
        return await HasRow(condition, prefix).ConfigureAwait(false) || await HasRow(condition, other).ConfigureAwait(false);
    }

    public async ValueTask<bool> TryEnsure() => settings.MayCreateTables || await Exists().ConfigureAwait(false);

    private Task<bool> Exists() => IsAny("sqlite_master WHERE name = @p0 COLLATE NOCASE", name);

    private async Task<bool> HasRow(string condition, string argument) =>
        await Exists().ConfigureAwait(false) && await IsAny($"{SqlNames.Quote(name)} WHERE {condition}", argument).ConfigureAwait(false);

    private async Task<bool> IsAny(string rows, string argument)
    {
        var (connection, owner) = await connector.Open(CancellationToken.None).ConfigureAwait(false);
        await using var closing = owner.ConfigureAwait(false);
        using var command = connection.CreateCommand();
        var parameter = command.CreateParameter();
        parameter.ParameterName = "@p0";
        parameter.Value = argument;
        command.Parameters.Add(parameter);
        command.CommandText = $"SELECT 1 FROM {rows} LIMIT 1";
        return await command.ExecuteScalarAsync().ConfigureAwait(false) is not null;
    }
}
