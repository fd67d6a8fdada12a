namespace Akka.Smr.StateMachines;

/// <summary>Paging for tables whose keys are value types.</summary>
public static class TablePaging
{
    /// <summary>Returns the rows after a key, in key order. To read the next page, pass the last key of this one.</summary>
    /// <param name="table">The table.</param>
    /// <param name="after">The key after which the rows start; null for the start of the table.</param>
    /// <param name="limit">The maximum number of rows.</param>
    public static IReadOnlyList<KeyValuePair<TKey, TValue>> Range<TKey, TValue>(this Table<TKey, TValue> table, TKey? after, int limit)
        where TKey : struct
    {
        ArgumentNullException.ThrowIfNull(table);
        return after is { } key ? table.Range(key, limit) : table.Range(limit);
    }
}
