using System.Reflection;
using System.Text;

namespace Akka.Smr.StateMachines.Tables;

/// <summary>Compares the declared tables with the stored rows. <see cref="Table{TKey, TValue}"/> defines their keys.</summary>
internal static class StoredTables
{
    public static string[] NamesIn(StateMachineBase machine) => [.. machine.Definition.Tables.Select(static table => table.Name)];

    /// <summary>Returns the names of the tables that have rows, but are neither declared nor dropped.</summary>
    public static IEnumerable<string> Undeclared(TableRows rows, StateMachineBase machine) =>
        Omitted(rows.Scan([0], [1], int.MaxValue).Select(static keyType => Encoding.UTF8.GetString(keyType.Key.AsSpan(1))), machine)
            .Where(name => HasRows(rows, name));

    /// <summary>Returns those of the names that a state machine neither declares nor drops.</summary>
    private static IEnumerable<string> Omitted(IEnumerable<string> names, StateMachineBase machine) => names
        .Except(NamesIn(machine))
        .Except(machine.GetType().GetCustomAttributes<DroppedTableAttribute>().Select(static dropped => dropped.Name));

    /// <summary>Returns an error if a state machine omits a table with rows and adds an empty one; otherwise null.</summary>
    /// <param name="rows">The stored rows.</param>
    /// <param name="before">The tables of the code that wrote the rows; empty if they are unknown.</param>
    /// <param name="machine">The state machine that would continue with the rows.</param>
    public static string? FindRename(TableRows rows, string[] before, StateMachineBase machine) =>
        Omitted(before, machine).FirstOrDefault(name => HasRows(rows, name)) is { } omitted
        && NamesIn(machine).Except(before).FirstOrDefault(name => !HasRows(rows, name)) is { } added
            ? $"{machine.GetType()} omits the table \"{omitted}\", which has rows, and adds the empty table \"{added}\". If the table was "
                + "renamed, restore its name: rows do not move to a new name. If its rows are no longer needed, mark the class with "
                + $"[DroppedTable(\"{omitted}\")]."
            : null;

    private static bool HasRows(TableRows rows, string name)
    {
        var bytes = Encoding.UTF8.GetBytes(name);
        return rows.Scan([.. bytes, 0], [.. bytes, 1], limit: 1).Count > 0;
    }
}
