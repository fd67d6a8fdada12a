using Akka.Shared;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Sqlite;

/// <summary>Table files in a folder, which is created with the first file. Akka.Smr finds this class by its name.</summary>
internal sealed class SqliteTableStorage(string folder) : ITableStorage
{
    private const string Extension = ".db";
    private const string WriteAheadLog = "-wal";

    private static readonly string[] Suffixes = ["", WriteAheadLog, "-shm", "-journal"];

    public string? ErasureWarning => Connection.LibraryName is not PageScrubber.Library and var other
        ? $"removed values can stay in the unused parts of the table files, because the application uses the SQLite library {other}. They "
            + $"are overwritten only with {PageScrubber.Library}. If they must be erased, use SQLitePCLRaw.bundle_e_sqlite3."
        : null;

    public bool IsAvailable
    {
        get
        {
            try
            {
                return Connection.LibraryName is not null;
            }
            catch (TypeInitializationException)
            {
                return false;
            }
        }
    }

    public IReadOnlyList<string> List() => Paths.Exists(folder)
        ? [.. Directory.EnumerateFiles(folder, $"*{Extension}").Select(static path => Path.GetFileNameWithoutExtension(path))
            .Order(StringComparer.Ordinal)]
        : [];

    public ITableFile Open(string name, long cacheBytes)
    {
        var isNew = !Paths.IsFile(PathOf(name));
        if (isNew)
            DurableFiles.CreateFolder(folder);
        var file = new SqliteTableFile(PathOf(name), cacheBytes);
        try
        {
            if (isNew)
                DurableFiles.FlushFolder(folder);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public void Replace(string from, string to)
    {
        // Closing a file moves its write-ahead log into it, unless the disk fails.
        if (Paths.HasBytes(PathOf(from) + WriteAheadLog))
            throw new IOException($"{PathOf(from)} was not closed properly. Check the disk and its free space.");
        DeleteFiles(to);
        DurableFiles.FlushFolder(folder);
        DurableFiles.Replace(PathOf(from), PathOf(to));
        DurableFiles.FlushFolder(folder);
    }

    public void Delete(string name)
    {
        if (!Paths.IsFile(PathOf(name)))
            return;
        DeleteFiles(name);
        DurableFiles.FlushFolder(folder);
    }

    // The database goes first. Without its write-ahead log it could be inconsistent, whereas SQLite discards a log that has no database.
    private void DeleteFiles(string name)
    {
        foreach (var suffix in Suffixes)
            File.Delete(PathOf(name) + suffix);
    }

    private string PathOf(string name) => Path.Combine(folder, name + Extension);
}
