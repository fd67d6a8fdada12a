namespace Akka.Smr.TestSupport.Processes;

/// <summary>The PostgreSQL server that all tests of a run share.</summary>
public static class PostgreSqlServer
{
    public const string Variable = "AKKA_TESTS_POSTGRESQL";

    /// <summary>The connection string of a superuser; null if the run has no server.</summary>
    public static string? ConnectionString { get; } = Environment.GetEnvironmentVariable(Variable);

    /// <summary>The folder of the server's programs, for tests that start their own; null if they are not installed.</summary>
    public static string? Programs { get; } = Directory.Exists("/usr/lib/postgresql")
        ? Directory.GetDirectories("/usr/lib/postgresql").Select(static version => Path.Combine(version, "bin"))
            .Where(static folder => File.Exists(Path.Combine(folder, "initdb"))).Max(StringComparer.Ordinal)
        : null;

    public static bool IsAvailable => ConnectionString is not null;
}
