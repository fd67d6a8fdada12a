using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Finds the journals that no test has shown to keep what they acknowledge. Only a new group is refused on one, because a group that has
/// data would become unavailable.
/// </summary>
internal static class UntestedJournals
{
    private static readonly string[] OwnNamespaces = ["Akka.Smr.", "Akka.Shared.", "Akka.Persistence.Log."];

    /// <summary>Describes the journal of a replica, with the remedy; null if it is tested or allowed.</summary>
    public static string? Describe(ActorSystem system, GroupSettings settings)
    {
        if (settings.AllowUntestedJournal || settings.AllowVolatileJournal)
            return null;
        var config = system.Settings.Config;
        var id = settings.JournalPluginId.Length > 0 ? settings.JournalPluginId : config.GetString("akka.persistence.journal.plugin");
        return Type.GetType(config.GetString($"{id}.class", "")) is { } type
            && NameIfUntested(type, () => SqlConnector.ProviderOf(system, config.GetConfig(id))) is { } name
            ? $"Its journal, {name}, is untested. A journal that loses or hides a write after acknowledging it can lose commands. Use the "
                + "embedded journal, or Akka.Persistence.Sql on PostgreSQL or SQLite. To accept the risk, set "
                + "akka.smr.group.allow-untested-journal = on."
            : null;
    }

    /// <summary>Returns null for a tested journal or a subclass of one.</summary>
    /// <param name="journal">The plugin's class.</param>
    /// <param name="provider">Returns the database provider of a plugin of Akka.Persistence.Sql.</param>
    public static string? NameIfUntested(Type journal, Func<string> provider)
    {
        var names = TypeHierarchy.Of(journal).Select(static type => type.FullName ?? "").ToList();
        if (names.Contains(SqlPlugins.StockJournal))
        {
            var database = provider();
            return SqlConnector.IsPostgreSql(database) || SqlInstances.IsSqlite(database) ? null : $"Akka.Persistence.Sql on {database}";
        }

        var isOwn = names.Exists(static name => Array.Exists(OwnNamespaces, prefix => name.StartsWith(prefix, StringComparison.Ordinal)));
        return isOwn ? null : journal.FullName;
    }
}
