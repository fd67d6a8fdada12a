namespace Akka.Smr.Storage.Sql;

/// <summary>Names the table in which new groups keep their records, apart from the application's events.</summary>
internal static class OwnTableRules
{
    /// <summary>The key that marks an instance whose configured table is not the application's.</summary>
    public const string HasOwnTable = "has-own-table";

    public const string TablePrefix = "smr_";

    private const string IdPrefix = "smr:";

    /// <summary>
    /// Returns the name of the groups' table; null if the configured one is theirs already. It follows the configured name, because two
    /// applications may share a schema and differ only in that.
    /// </summary>
    public static string? NameFor(SqlPluginSettings journal) =>
        journal.Section.GetBoolean(HasOwnTable) || journal.JournalTable.StartsWith(TablePrefix, StringComparison.Ordinal)
            ? null
            : TablePrefix + journal.JournalTable;

    /// <summary>
    /// Returns the start of the persistence ids that belong together: those of a group, or of all groups of a region. A colon follows it in
    /// the first case, and a dot in the second.
    /// </summary>
    public static string OwnerOf(string persistenceId)
    {
        var end = persistenceId.StartsWith(IdPrefix, StringComparison.Ordinal) ? persistenceId.IndexOf(':', IdPrefix.Length) : -1;
        var group = end < 0 ? persistenceId : persistenceId[..end];
        var dot = group.LastIndexOf('.');
        return dot > 0 && group[(dot + 1)..].All(char.IsAsciiDigit) ? group[..dot] : group;
    }
}
