namespace Akka.Smr.TestSupport.Processes;

/// <summary>The PostgreSQL server that all tests of a run share.</summary>
public static class PostgreSqlServer
{
    public const string Variable = "AKKA_TESTS_POSTGRESQL";

    /// <summary>The connection string of a user that may create databases; null if the run has no server.</summary>
    public static string? ConnectionString { get; } = Environment.GetEnvironmentVariable(Variable);

    public static bool IsAvailable => ConnectionString is not null;
}
