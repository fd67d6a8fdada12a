namespace Akka.Smr.Storage.PostgreSql;

/// <summary>One statement. Its text refers to the arguments as $1, $2 and so on.</summary>
internal sealed record SqlStatement(string Text, params object[] Arguments)
{
    /// <summary>The SQLSTATE with which a <see cref="Guard"/> fails: that of an invalid number.</summary>
    public const string GuardFailed = "22P02";

    /// <summary>The most rows of an insert that is <see cref="IsFrequent"/>. Each number of rows has its own text.</summary>
    public const int MaxFrequentRows = 8;

    /// <summary>True if this is worth preparing. A connection keeps such a statement until it closes, so their texts must be few.</summary>
    public bool IsFrequent { get; init; }

    /// <summary>
    /// Returns a statement that fails its batch unless a query, or a change with RETURNING, yields a row. A role may lack the right to use
    /// a language that raises errors, so this converts an explanation to a number.
    /// </summary>
    public static SqlStatement Guard(string rows, params object[] arguments) => new(
        $"WITH guard AS ({rows}) SELECT (CASE WHEN count(*) > 0 THEN '1' ELSE 'Akka.Smr: another node was first' END)::int FROM guard",
        arguments);

    /// <summary>Returns the rows of a VALUES list: a placeholder for each argument, and then the same constants.</summary>
    public static string Values(int rows, int arguments, string constants = "")
    {
        var placeholders = Enumerable.Range(1, rows * arguments).Select(static number => $"${number}");
        return string.Join(", ", placeholders.Chunk(arguments).Select(row => $"({string.Join(", ", row)}{constants})"));
    }
}
