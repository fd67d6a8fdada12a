using System.Text;

namespace Akka.Smr.StateMachines.Tables;

/// <summary>Finds tables in the stored rows. <see cref="Table{TKey, TValue}"/> defines their keys.</summary>
internal static class StoredTables
{
    /// <summary>Returns the names of the tables that have rows, but are not declared.</summary>
    public static IEnumerable<string> Undeclared(TableRows rows, List<IDeclaredTable> declared)
    {
        foreach (var keyType in rows.Scan([0], [1], int.MaxValue))
        {
            var bytes = keyType.Key[1..];
            var name = Encoding.UTF8.GetString(bytes);
            if (!declared.Exists(table => table.Name == name) && rows.Scan([.. bytes, 0], [.. bytes, 1], limit: 1).Count > 0)
                yield return name;
        }
    }
}
