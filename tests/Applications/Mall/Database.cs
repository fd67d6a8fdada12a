using System.Text.RegularExpressions;
using Npgsql;

namespace Released;

/// <summary>A database of its own on the PostgreSQL server of the test run.</summary>
internal sealed class Database(string server) : IAsyncDisposable
{
    public const string Variable = "AKKA_TESTS_POSTGRESQL";

    private readonly string _name = $"stored_{Guid.NewGuid():N}";

    public string Connection => new NpgsqlConnectionStringBuilder(server) { Database = _name, MaxPoolSize = 40 }.ConnectionString;

    /// <summary>Creates the database from a plain dump, in which statements alternate with the rows of a <c>COPY</c>.</summary>
    public async Task Load(string file)
    {
        await OnServer($"create database {_name}");
        await using var connection = new NpgsqlConnection($"{Connection};Pooling=false");
        await connection.OpenAsync();
        foreach (var part in Regex.Split(await File.ReadAllTextAsync(file), @"^\\\.\n", RegexOptions.Multiline))
        {
            var pieces = Regex.Split(part, @"^(COPY .* FROM stdin);\n", RegexOptions.Multiline);
            await Execute(connection, pieces[0]);
            if (pieces is not [_, var copy, var rows])
                continue;
            await using var import = await connection.BeginTextImportAsync(copy);
            await import.WriteAsync(rows);
        }
    }

    public async ValueTask DisposeAsync() => await OnServer($"drop database if exists {_name} with (force)");

    private static async Task Execute(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
    }

    private async Task OnServer(string sql)
    {
        await using var connection = new NpgsqlConnection(server);
        await connection.OpenAsync();
        await Execute(connection, sql);
    }
}
