using System.Data.Common;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Classifies the errors of PostgreSQL and SQLite, without a reference to their drivers.</summary>
internal static class SqlErrors
{
    // Connection, transaction state, rollback, resources, object state, operator intervention and system.
    private static readonly string[] StateClasses = ["08", "25", "40", "53", "55", "57", "58"];

    // Busy, locked, no memory, read-only, interrupted, I/O, corrupt, full, cannot open and locking protocol.
    private static readonly int[] SqliteCodes = [5, 6, 7, 8, 9, 10, 11, 13, 14, 15];

    /// <summary>Returns true if the state of the database or the process has caused a failure, so that no event may be skipped.</summary>
    public static bool IsIndependentOfEvents(Exception? failure) => failure switch
    {
        null => false,
        TransactionEndedException => true,
        DbException { IsTransient: true } or TimeoutException or OperationCanceledException or OutOfMemoryException => true,
        DbException { SqlState: { Length: 5 } state } => StateClasses.Contains(state[..2]),
        DbException when failure.GetType().GetProperty("SqliteErrorCode")?.GetValue(failure) is int code => SqliteCodes.Contains(code),
        AggregateException several => several.InnerExceptions.Any(IsIndependentOfEvents),
        _ => IsIndependentOfEvents(failure.InnerException),
    };
}
