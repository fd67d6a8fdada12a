using System.Data.Common;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Classifies the errors of PostgreSQL and SQLite, without a reference to their drivers. Others may have wrapped them.</summary>
internal static class SqlErrors
{
    public const string Refusal = "The database refuses its statements";

    // An exhausted sequence has the class of invalid data, but fails every event.
    private const string SequenceExhausted = "2200H";

    // A row that one statement hits twice, invalid data, a violated constraint or check of a view, a value beyond a limit such as that of
    // an index, and an exception that a function or trigger has raised.
    private static readonly string[] EventClasses = ["21", "22", "23", "44", "54", "P0"];

    // Connection, transaction state, rollback, resources, object state, operator intervention and system.
    private static readonly string[] TemporaryClasses = ["08", "25", "40", "53", "55", "57", "58"];

    // A missing table, schema or right. Their messages quote only its name.
    private static readonly string[] QuotableStates = ["42P01", "3F000", "42501"];

    // A character that the database cannot store, and a value that is too large for an index. No change of a table fails all events so.
    private static readonly string[] InputStates = ["22021", "22P05", "54000"];

    // The properties of a PostgresException that name the rule which a statement has violated.
    private static readonly string[] NameProperties = ["TableName", "ColumnName", "ConstraintName"];

    // Too big, constraint and type mismatch.
    private static readonly int[] SqliteEventCodes = [18, 19, 20];

    // These share the generic code with a missing table. SQLite does not translate its messages.
    private static readonly string[] SqliteEventTexts = ["'malformed JSON'", "'integer overflow'"];

    // Busy, locked, no memory, interrupted, I/O, full, cannot open and locking protocol.
    private static readonly int[] SqliteTemporaryCodes = [5, 6, 7, 9, 10, 13, 14, 15];

    /// <summary>Returns true if the state of the database or the process has caused a failure, so that no event may be skipped.</summary>
    public static bool IsIndependentOfEvents(Exception failure) => CausesOf(failure)
        .Any(static cause => cause is TransactionEndedException || IsInterruption(cause) || IsErrorOfDatabase(cause));

    /// <summary>Returns true if the same statement may succeed later, without any change.</summary>
    public static bool IsTemporary(Exception failure) => CausesOf(failure).Any(static cause => IsInterruption(cause)
        || TemporaryClasses.Contains(StateOf(cause)?[..2]) || SqliteTemporaryCodes.Contains(SqliteCodeOf(cause) ?? 0));

    /// <summary>Returns true if a standby or a read-only transaction has refused a statement.</summary>
    public static bool IsReadOnly(Exception failure) => CausesOf(failure).Any(static cause => StateOf(cause) == StandbyException.State);

    /// <summary>Describes an error that is neither temporary nor an event's, without any content of events; null for others.</summary>
    public static string? DescribeRefusal(Exception failure)
    {
        if (IsTemporary(failure) || CausesOf(failure).FirstOrDefault(IsErrorOfDatabase) is not { } error)
            return null;
        var isQuotable = QuotableStates.Contains(StateOf(error)) || error.Message.Contains("'no such table: ", StringComparison.Ordinal);
        var cause = isQuotable ? error.Message.Split('\r', '\n')[0].TrimEnd('.')
            : StateOf(error) is { } state ? $"SQLSTATE {state}"
            : SqliteCodeOf(error) is { } code ? $"SQLite error {code}"
            : error.GetType().Name;
        return $"{Refusal} ({cause}). It skips no event, and continues when its tables, rights or code are corrected.";
    }

    /// <summary>
    /// Identifies an error of the database by its code and the names in its schema, without any content of events. Returns null for other
    /// failures, and for an error that only an event's content can cause.
    /// </summary>
    public static string? Identify(Exception failure)
    {
        foreach (var cause in CausesOf(failure))
        {
            if (StateOf(cause) is { } state)
            {
                var names = NameProperties.Select(name => cause.GetType().GetProperty(name)?.GetValue(cause)).OfType<string>();
                return InputStates.Contains(state) ? null : string.Join(", ", names.Prepend($"SQLSTATE {state}"));
            }

            if (SqliteCodeOf(cause) is { } code)
            {
                var isQuotable = cause.Message.Contains(" constraint failed", StringComparison.Ordinal);
                return isQuotable ? cause.Message.ReplaceLineEndings(" ").TrimEnd('.') : $"SQLite error {code}";
            }
        }

        return null;
    }

    /// <summary>Returns true for a problem that starts with <see cref="Refusal"/>. All nodes report it as degraded at once.</summary>
    public static bool IsRefusal(string problem) => problem.StartsWith(Refusal, StringComparison.Ordinal);

    public static IEnumerable<Exception> CausesOf(Exception? failure) => failure switch
    {
        null => [],
        AggregateException several => several.InnerExceptions.SelectMany(CausesOf),
        _ => CausesOf(failure.InnerException).Prepend(failure),
    };

    private static bool IsInterruption(Exception cause) =>
        cause is DbException { IsTransient: true } or TimeoutException or OperationCanceledException or OutOfMemoryException;

    /// <summary>Returns true for a database error that no event has caused. A wrapper without a code leaves that to its cause.</summary>
    private static bool IsErrorOfDatabase(Exception cause) =>
        StateOf(cause) is { } state ? !EventClasses.Contains(state[..2]) || state == SequenceExhausted
        : SqliteCodeOf(cause) is { } code ? !SqliteEventCodes.Contains(code) && !SqliteEventTexts.Any(cause.Message.Contains)
        : cause is DbException { InnerException: not DbException };

    private static string? StateOf(Exception cause) => cause is DbException { SqlState: { Length: 5 } state } ? state : null;

    private static int? SqliteCodeOf(Exception cause) => cause.GetType().GetProperty("SqliteErrorCode")?.GetValue(cause) as int?;
}
