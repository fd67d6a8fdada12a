using System.Globalization;
using Npgsql;

namespace Akka.Smr.Benchmarks.Journals;

/// <summary>A new database on a PostgreSQL server, with the events that the benchmark reads. It is dropped when it is disposed.</summary>
internal sealed class SeededDatabase : IDisposable
{
    public const string Tag = "seeded";
    public const int EventsPerActor = 1000;

    private readonly string _server;
    private readonly string _name = $"smr_benchmark_{Guid.NewGuid():N}";

    public SeededDatabase(string server) => Execute(_server = server, $"CREATE DATABASE {_name}");

    /// <summary>The pools of three nodes stay below PostgreSQL's default of 100 connections.</summary>
    public string Connection => $"{_server};Database={_name};Maximum Pool Size=25";

    public static string IdOf(int actor) => string.Create(CultureInfo.InvariantCulture, $"seeded-{actor}");

    /// <summary>Adds tagged copies of an event that an actor has written. The actors' events alternate, as in a real journal.</summary>
    public void Seed(int actors) => Execute(Connection, string.Create(CultureInfo.InvariantCulture, $"""
        INSERT INTO journal (deleted, persistence_id, sequence_number, created, message, identifier, manifest, writer_uuid)
        SELECT false, 'seeded-' || (i % {actors}), 1 + i / {actors}, created, message, identifier, manifest, writer_uuid
        FROM generate_series(0, {(actors * EventsPerActor) - 1}) i, (SELECT * FROM journal WHERE persistence_id = 'slot-0' LIMIT 1) written;
        INSERT INTO tags (ordering_id, tag, persistence_id, sequence_nr)
        SELECT ordering, '{Tag}', persistence_id, sequence_number FROM journal WHERE persistence_id LIKE 'seeded-%';
        """), "VACUUM ANALYZE", "CHECKPOINT");

    public void Dispose() => Execute(_server, $"DROP DATABASE {_name} WITH (FORCE)");

    private static void Execute(string address, params string[] statements)
    {
        using var connection = new NpgsqlConnection(address);
        connection.Open();
        foreach (var statement in statements)
        {
            using var command = new NpgsqlCommand(statement, connection) { CommandTimeout = 0 };
            command.ExecuteNonQuery();
        }
    }
}
