using Akka.Configuration;
using Akka.Smr.Deployment;
using Akka.Smr.Storage.Sqlite;
using LinqToDB;
using LinqToDB.Data;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Deployments;

/// <summary>
/// Tests <c>hocon/DurableSqlite.cs</c>: acknowledged commits are durable on every SQLite connection, including the first.
/// </summary>
public sealed class DurableSqliteTests : IDisposable
{
    private const string Journal = "akka.persistence.journal.sql";
    private const string Snapshots = "akka.persistence.snapshot-store.sql";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-sqlite-");

    private string File => Path.Combine(_folder.FullName, "journal.db");

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(Journal)]
    [InlineData(Snapshots)]
    public void Each_connection_flushes_what_it_commits(string plugin)
    {
        var options = Options(plugin);
        for (var i = 0; i < 2; i++)
        {
            using var connection = new DataConnection(options);
            Assert.Equal("wal", connection.Execute<string>("PRAGMA journal_mode"));
            Assert.Equal(2, connection.Execute<int>("PRAGMA synchronous"));
            Assert.Equal(3000, connection.Execute<int>("PRAGMA busy_timeout"));
        }
    }

    [Fact]
    [Hazard(68)]
    public void Write_ahead_log_of_a_killed_process_is_checkpointed_before_it_is_read()
    {
        LeaveLog();
        Assert.Equal(0L, RowsWithoutLog());

        using var connection = new DataConnection(Options(Journal));

        Assert.Equal(1, connection.Execute<int>("SELECT COUNT(*) FROM record"));
        Assert.Equal(1L, RowsWithoutLog());
    }

    [Fact]
    public void Database_that_may_lose_a_commit_causes_a_warning()
    {
        var config = ConfigurationFactory.ParseString($"{Journal}.connection-string = \"Data Source={File}\"").WithFallback(
            DeployedNodes.Read("sqlite"));
        var settings = GroupSettings.Create("accounts", config);
        Assert.Empty(SqliteLogCheck.Warnings(config, settings));

        using (var plain = new SqliteConnection($"Data Source={File};Pooling=False"))
        {
            plain.Open();
            Run(plain, "CREATE TABLE record (number INTEGER)");
        }

        Assert.Contains(File, Assert.Single(SqliteLogCheck.Warnings(config, settings)));
        using (var durable = new DataConnection(Options(Journal)))
            durable.Execute("INSERT INTO record VALUES (1)");
        Assert.Empty(SqliteLogCheck.Warnings(config, settings));
    }

    [LinuxFact]
    [Hazard(109)]
    public void Check_for_a_write_ahead_log_keeps_the_lock_of_a_live_database()
    {
        var config = ConfigurationFactory.ParseString($"{Journal}.connection-string = \"Data Source={File}\"").WithFallback(
            DeployedNodes.Read("sqlite"));
        using var live = new DataConnection(Options(Journal));
        live.Execute("CREATE TABLE record (number INTEGER)");
        var descriptor = Directory.GetFileSystemEntries("/proc/self/fd").First(path => new FileInfo(path).LinkTarget == File);
        var description = $"/proc/self/fdinfo/{Path.GetFileName(descriptor)}";
        Assert.Contains("POSIX", System.IO.File.ReadAllText(description), StringComparison.Ordinal);

        Assert.Empty(SqliteLogCheck.Warnings(config, GroupSettings.Create("accounts", config)));

        Assert.Contains("POSIX", System.IO.File.ReadAllText(description), StringComparison.Ordinal);
    }

    [Fact]
    public void Database_without_a_connection_pool_causes_a_warning_only_if_it_uses_no_log()
    {
        var config = ConfigurationFactory.ParseString($"{Journal}.connection-string = \"Data Source={File};Pooling=False\"").WithFallback(
            DeployedNodes.Read("sqlite"));
        using (var connection = new SqliteConnection($"Data Source={File};Pooling=False"))
        {
            connection.Open();
            Run(connection, "CREATE TABLE record (number INTEGER)");
            var warning = Assert.Single(SqliteLogCheck.Warnings(config, GroupSettings.Create("accounts", config)));
            Assert.Contains("has no write-ahead log", warning, StringComparison.Ordinal);
            DurableSqlite.Prepare(connection);
        }

        Assert.Empty(SqliteLogCheck.Warnings(config, GroupSettings.Create("accounts", config)));
    }

    [Fact]
    public void Two_databases_with_one_plugin_id_are_rejected()
    {
        var config = ConfigurationFactory.ParseString("""
            akka.persistence.journal {
              sql { provider-name = "SQLite.MS", connection-string = "Data Source=a.db" }
              other { provider-name = "SQLite.MS", connection-string = "Data Source=b.db" }
            }
            """);
        Assert.Contains("plugin-id", Assert.Throws<ConfigurationException>(() => DurableSqlite.Options(config)).Message);

        var apart = ConfigurationFactory.ParseString("akka.persistence.journal.other.plugin-id = akka.persistence.journal.other")
            .WithFallback(config);
        Assert.True(DurableSqlite.Options(apart).TryGetDataOptionsFor("akka.persistence.journal.other", out _));
    }

    [Fact]
    public void Plugins_that_do_not_use_SQLite_are_unchanged()
    {
        var options = DurableSqlite.Options(DeployedNodes.Read("postgres").WithFallback(DeployedNodes.Read("one-machine")));
        Assert.False(options.TryGetDataOptionsFor(Journal, out _));
    }

    private DataOptions Options(string plugin)
    {
        var config = ConfigurationFactory.ParseString($"{plugin}.connection-string = \"Data Source={File}\"").WithFallback(
            DeployedNodes.Read("sqlite"));
        Assert.True(DurableSqlite.Options(config).TryGetDataOptionsFor(plugin, out var options));
        return options!;
    }

    /// <summary>Creates the files that a process leaves when it is killed after a commit.</summary>
    private void LeaveLog()
    {
        var living = Path.Combine(_folder.FullName, "living.db");
        using var connection = new SqliteConnection($"Data Source={living};Pooling=False");
        connection.Open();
        foreach (var statement in new[]
        {
            "PRAGMA journal_mode = WAL",
            "CREATE TABLE record (number INTEGER)",
            "PRAGMA wal_checkpoint(TRUNCATE)",
            "INSERT INTO record VALUES (1)"
        })
            Run(connection, statement);
        System.IO.File.Copy(living, File);
        System.IO.File.Copy($"{living}-wal", $"{File}-wal");
    }

    /// <summary>Returns the number of rows that the database would have if its write-ahead log were lost.</summary>
    private long RowsWithoutLog()
    {
        var copy = Path.Combine(_folder.FullName, $"{Guid.NewGuid()}.db");
        System.IO.File.Copy(File, copy);
        using var connection = new SqliteConnection($"Data Source={copy};Pooling=False");
        connection.Open();
        return (long)Run(connection, "SELECT COUNT(*) FROM record")!;
    }

    private static object? Run(SqliteConnection connection, string statement)
    {
        using var command = connection.CreateCommand();
        command.CommandText = statement;
        return command.ExecuteScalar();
    }
}
