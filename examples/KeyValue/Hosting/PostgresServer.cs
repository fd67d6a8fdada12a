using Npgsql;

namespace KeyValue.Hosting;

/// <summary>Checks that PostgreSQL flushes writes to disk before it acknowledges them.</summary>
internal static class PostgresServer
{
    private static readonly string[] Settings = ["fsync", "synchronous_commit", "full_page_writes"];

    /// <summary>
    /// Reads the settings of a connection like the journal's, and throws if they are weaker than a flush on every commit.
    /// </summary>
    public static void RequireDurability(string connectionString)
    {
        try
        {
            using var connection = new NpgsqlConnection(connectionString);
            connection.Open();
            foreach (var setting in Settings)
            {
                using var command = new NpgsqlCommand($"SHOW {setting}", connection);
                if (command.ExecuteScalar() is "off")
                    throw new StorageException(
                        ExitCode.BadConfiguration, $"PostgreSQL has {setting} = off. Turn it on: acknowledged writes must be durable.");
            }
        }
        catch (NpgsqlException failure)
        {
            throw new StorageException(ExitCode.DiskFault, $"PostgreSQL: {failure.Message}");
        }
        catch (ArgumentException error)
        {
            throw new StorageException(ExitCode.BadConfiguration, $"--journal: {error.Message}");
        }
    }
}
