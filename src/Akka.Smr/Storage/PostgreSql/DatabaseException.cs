using System.Data.Common;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>A batch or a read has failed. That says nothing about the stored data, so it never counts as corruption.</summary>
internal sealed class DatabaseException(string message, Exception? cause = null) : IOException(message, cause)
{
    public const string DuplicateKey = "23505";
    public const string LockTimeout = "55P03";
    public const string ReadOnly = "25006";
    public const string NotPermitted = "42501";
    public const string NotPrepared = "26000";

    /// <summary>The server's SQLSTATE; null if it has sent no error.</summary>
    public string? SqlState => (InnerException as DbException)?.SqlState;

    /// <summary>True if a <see cref="SqlStatement.Guard"/> has found no row.</summary>
    public bool HasGuardFailed => SqlState == SqlStatement.GuardFailed;

    /// <summary>True if the connection has reached a standby or a read-only server.</summary>
    public bool IsFromStandby { get; private init; }

    /// <summary>Describes a failure of the driver.</summary>
    public static DatabaseException Of(Exception cause) => IsRefusal((cause as DbException)?.SqlState)
        ? new DatabaseException($"PostgreSQL has refused a statement: {cause.Message}", cause)
        : new DatabaseException($"PostgreSQL is unavailable: {Describe(cause)}", cause);

    public static DatabaseException OnStandby(Exception? cause = null) => new(
        "PostgreSQL's primary is unavailable: the connection has reached a standby or a read-only server, and was closed. Service resumes "
        + "when the connection string leads to the primary.",
        cause)
    {
        IsFromStandby = true,
    };

    public static DatabaseException Unconfirmed() => new(
        "PostgreSQL's synchronous standby is unavailable: it has not confirmed a commit in time. Service resumes when it returns, or when "
        + "it is removed from synchronous_standby_names.");

    /// <summary>The other classes are about the connection, resources, an operator or the server itself, and may follow a commit.</summary>
    private static bool IsRefusal(string? sqlState) =>
        sqlState is { Length: 5 } && sqlState[..2] is not ("08" or "53" or "57" or "58" or "F0" or "XX");

    private static string Describe(Exception cause) => cause switch
    {
        OperationCanceledException => "it has not answered in time, or the pool has no free connection.",
        { InnerException: { } inner } => $"{cause.Message.TrimEnd('.')}: {inner.Message}",
        _ => cause.Message,
    };
}
