using System.Data.Common;
using System.Globalization;
using System.Text;
using Microsoft.Data.Sqlite;
using Npgsql;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Corruption;

/// <summary>A kind of file or row of a member.</summary>
/// <param name="Name">Its name in the results.</param>
/// <param name="Corrupt">Damages it, given the member's folder or its connection string for PostgreSQL.</param>
internal sealed record Target(string Name, Action<string, Markers, Damage> Corrupt)
{
    /// <summary>The targets for each kind of storage.</summary>
    public static Dictionary<string, Target[]> ByStorage { get; } = new()
    {
        ["embedded"] =
        [
            Marked("active segment", ".segment", static markers => markers.Recent),
            Marked("full segment", ".segment", static markers => markers.Early),
            new("summary", CorruptSummary) { IsRewritten = true },
            Named("events.manifest"),
            Named("events.manifest-copy") with { IsRewritten = true },
            Named("events.db", "SQLite format"),
            Marked("snapshot chunk", "-snap-", static markers => markers.InSnapshot),
            new("snapshot manifest", static (folder, markers, damage) =>
                damage.ApplyTo(LatestIn(Path.GetDirectoryName(Find(folder, "-snap-", markers.InSnapshot))!))),
            Latest("snapshot list", "*-snaps-*"),
            Latest("high-water mark", "*-mark-*") with { NeedsKill = true },
            Latest("member names", "*-names-*") with { IsRewritten = true },
        ],
        ["tables"] =
        [
            Marked("event chunk", "-events-", static markers => markers.InSnapshot) with { IsRewritten = true },
            Marked("table file", "/tables/", static markers => markers.InSnapshot),
        ],
        ["embedded-sqlite"] = [Pages("events.db", static markers => markers.Early)],
        ["sqlite"] = [Pages("journal.db", static markers => markers.Early), Pages("snapshots.db", static markers => markers.InSnapshot)],
        ["postgres"] =
        [
            Row("smr_journal", "message", static markers => markers.Early),
            Row("snapshot", "snapshot", static markers => markers.InSnapshot),
        ],
    };

    /// <summary>True if a start may replace it without a report.</summary>
    public bool IsRewritten { get; init; }

    /// <summary>True if it changes too often to be located while its member runs.</summary>
    public bool NeedsKill { get; init; }

    /// <summary>True for a file whose structure belongs to a database, so that a repair may be impossible.</summary>
    public bool IsDatabase { get; init; }

    private static Target Marked(string name, string inPath, Func<Markers, string> marker) =>
        new(name, (folder, markers, damage) => damage.ApplyTo(Find(folder, inPath, marker(markers)), marker(markers)));

    private static Target Named(string file, string? marker = null) =>
        new(file, (folder, _, damage) => damage.ApplyTo(Path.Combine(folder, file), marker));

    private static Target Latest(string name, string pattern) => new(name, (folder, _, damage) =>
        damage.ApplyTo(LatestIn(Assert.Single(Directory.GetDirectories(Path.Combine(folder, "snapshots"), pattern)))));

    private static Target Pages(string file, Func<Markers, string> marker) => new(file, (folder, markers, damage) =>
    {
        using (var connection = new SqliteConnection($"Data Source={Path.Combine(folder, file)};Pooling=False"))
            Execute(connection, "PRAGMA wal_checkpoint(TRUNCATE)");
        damage.ApplyTo(Path.Combine(folder, file), marker(markers));
    })
    { NeedsKill = true, IsDatabase = true };

    private static Target Row(string table, string column, Func<Markers, string> marker) => new($"{table} row", (place, markers, damage) =>
    {
        var where = $"WHERE position({Literal(Encoding.ASCII.GetBytes(marker(markers)))} IN {column}) > 0";
        using var connection = new NpgsqlConnection(place);
        using var value = new MemoryStream(Assert.IsType<byte[]>(Execute(connection, $"SELECT {column} FROM {table} {where}")));
        damage.ApplyTo(value, marker(markers));
        Execute(connection, $"UPDATE {table} SET {column} = {Literal(value.ToArray())} {where}");

        static string Literal(byte[] bytes) => $"decode('{Convert.ToHexString(bytes)}', 'hex')";
    });

    /// <summary>Runs one statement on a closed connection, and returns its first value.</summary>
    public static object? Execute(DbConnection connection, string statement)
    {
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = statement;
        var result = command.ExecuteScalar();
        connection.Close();
        return result;
    }

    private static void CorruptSummary(string folder, Markers markers, Damage damage) =>
        damage.ApplyTo(Path.ChangeExtension(Find(folder, ".segment", markers.Early), "summary"));

    private static string Find(string folder, string inPath, string marker) =>
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
            .Where(file => file[folder.Length..].Contains(inPath, StringComparison.Ordinal) && Damage.Contains(file, marker))
            .MaxBy(File.GetLastWriteTimeUtc) ?? throw new FileNotFoundException($"No file with {inPath} in its path has the marker.");

    private static string LatestIn(string folder) => Directory.GetFiles(folder)
        .MaxBy(static file => long.Parse(Path.GetFileNameWithoutExtension(file), CultureInfo.InvariantCulture))!;
}
