using Akka.Smr.Deployment;
using Microsoft.Data.Sqlite;

namespace KeyValue.Hosting;

/// <summary>Checks a SQLite file at start-up and after a failure, and maps any problem to an exit code.</summary>
internal static class SqliteFile
{
    private const int Corrupt = 11;
    private const int NotADatabase = 26;

    /// <summary>Returns the connection string with which the journal or the snapshot store opens a file.</summary>
    public static string ConnectionString(string file) => new SqliteConnectionStringBuilder { DataSource = file }.ToString();

    /// <summary>
    /// Prepares a connection as the journal will. Doing so first lets the process exit on an error, which the journal could only log.
    /// </summary>
    public static void RequireDurability(string connectionString)
    {
        try
        {
            using var connection = new SqliteConnection(connectionString);
            connection.Open();
            DurableSqlite.Prepare(connection);
            DurableSqlite.Flush(connection);
        }
        catch (InvalidOperationException notDurable)
        {
            throw new StorageException(ExitCode.DiskFault, notDurable.Message);
        }
        catch (SqliteException failure)
        {
            throw IsCorruption(failure)
                ? new StorageException(
                    ExitCode.StorageDamaged, $"{connectionString} is corrupt: {failure.Message} {StorageException.Rejoin}")
                : new StorageException(ExitCode.DiskFault, $"{connectionString}: {failure.Message}");
        }
    }

    /// <summary>Checks the file for corruption after a failure. Returns a message that names the file and the problem, or null.</summary>
    public static string? FindCorruption(string connectionString)
    {
        try
        {
            return Scalar(connectionString, "PRAGMA quick_check(1)") is "ok"
                ? null
                : $"{connectionString} is corrupt: SQLite's quick_check failed.";
        }
        catch (SqliteException failure)
        {
            return IsCorruption(failure) ? $"{connectionString} is corrupt: {failure.Message}" : null;
        }
    }

    private static bool IsCorruption(SqliteException failure) => failure.SqliteErrorCode is Corrupt or NotADatabase;

    private static object? Scalar(string connectionString, string statement)
    {
        using var connection = new SqliteConnection(connectionString);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = statement;
        return command.ExecuteScalar();
    }
}
