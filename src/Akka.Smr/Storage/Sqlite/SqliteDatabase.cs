using System.Data.Common;
using Akka.Configuration;
using Akka.Shared;

namespace Akka.Smr.Storage.Sqlite;

/// <summary>The database file of an Akka.Persistence.Sql plugin.</summary>
/// <remarks>It never opens an existing file, because closing it would release SQLite's locks (<c>tests/HAZARDS.md</c>, 109).</remarks>
/// <param name="FilePath">The file that the connection string names.</param>
/// <param name="IsPooled">True if the plugin keeps its connections open.</param>
internal sealed record SqliteDatabase(string FilePath, bool IsPooled)
{
    private const string UriScheme = "file:";
    private const string DataDirectory = "|DataDirectory|";

    private static readonly string[] WordsOfModes = ["mode=", ":memory:", "FailIfMissing"];

    /// <summary>Returns the database of a plugin; null if the plugin does not use SQLite.</summary>
    public static SqliteDatabase? Of(Config config, string plugin)
    {
        if (!config.GetString($"{plugin}.provider-name", "").StartsWith("SQLite", StringComparison.OrdinalIgnoreCase))
            return null;
        try
        {
            var connection = new DbConnectionStringBuilder { ConnectionString = config.GetString($"{plugin}.connection-string", "") };
            var isPooled = !connection.TryGetValue("Pooling", out var pooling) || !bool.TryParse(pooling.ToString(), out var isOn) || isOn;
            foreach (var key in new[] { "Data Source", "DataSource", "Filename" })
            {
                if (connection.TryGetValue(key, out var source))
                    return new SqliteDatabase(Path.GetFullPath(PathIn($"{source}")), isPooled);
            }
        }
        catch (ArgumentException)
        {
            // The journal itself reports an invalid connection string.
        }

        return null;
    }

    /// <summary>
    /// Creates a plugin's missing database, so that other users cannot read it. A connection string with a mode may forbid a new file, or
    /// name none.
    /// </summary>
    public static void CreatePrivately(Config config, string plugin)
    {
        var connection = config.GetString($"{plugin}.connection-string", "").Replace(" ", "", StringComparison.Ordinal);
        var isPlain = !Array.Exists(WordsOfModes, word => connection.Contains(word, StringComparison.OrdinalIgnoreCase));
        if (isPlain && Of(config, plugin) is { } database)
            PrivateFiles.CreateDatabase(database.FilePath);
    }

    /// <summary>Returns the folder of the rollback journal; null if the database has a write-ahead log now, or is not on disk.</summary>
    public string? FindRollbackFolder()
    {
        if (!Paths.IsFile(FilePath))
            return null;

        // SQLite keeps both kinds of journal next to the target of a link.
        var target = File.ResolveLinkTarget(FilePath, returnFinalTarget: true)?.FullName ?? FilePath;
        return Paths.Exists($"{target}-wal") || !Paths.HasBytes(target) ? null : Path.GetDirectoryName(target);
    }

    private static string PathIn(string source)
    {
        if (source.StartsWith(UriScheme, StringComparison.OrdinalIgnoreCase))
            return Uri.UnescapeDataString(source[UriScheme.Length..].Split('?', '#')[0].Replace("//localhost/", "/"));
        return AppDomain.CurrentDomain.GetData("DataDirectory") is string { Length: > 0 } folder
            ? Path.Combine(folder, source.Replace(DataDirectory, "", StringComparison.OrdinalIgnoreCase))
            : source;
    }
}
