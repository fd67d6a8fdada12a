using Akka.Actor;

namespace Akka.Smr.Storage.Sql;

/// <summary>
/// Finds out whether a group's journal writes to a table that the application uses: through a read journal, or through its default journal
/// once that has started. A default journal that only supplies the settings of groups does not count.
/// </summary>
internal static class SharedTableCheck
{
    private const string ReadJournals = "akka.persistence.query.journal";

    /// <summary>Returns the warning, or null if the table is not shared.</summary>
    /// <param name="system">The node.</param>
    /// <param name="settings">The group, with the ids of its own plugin instances.</param>
    public static string? Warning(ExtendedActorSystem system, GroupSettings settings)
    {
        var config = system.Settings.Config;
        if (JournalTable.Of(config, settings.JournalPluginId) is not { } table
            || PluginsOfApplication(system).FirstOrDefault(plugin => JournalTable.Of(config, plugin) == table) is not { } other)
            return null;
        return $"\"{settings.Owner}\" keeps its log in the table {table.Name}, which {other} uses too. The application's queries AllEvents "
            + "and CurrentAllEvents therefore return its records as byte arrays, and PersistenceIds returns their ids. Skip the ids that "
            + $"start with \"smr:\". Give a new group or region tables of its own, under {settings.JournalPluginId}. Do not just change "
            + "the tables of an existing one: it moves only by backup and restore.";
    }

    private static IEnumerable<string> PluginsOfApplication(ExtendedActorSystem system)
    {
        var config = system.Settings.Config;
        if (config.HasPath(ReadJournals))
        {
            foreach (var (name, _) in config.GetConfig(ReadJournals).AsEnumerable())
            {
                if (JournalTable.IsOfSqlPackage(config, $"{ReadJournals}.{name}"))
                    yield return $"{ReadJournals}.{name}";
            }
        }

        // Akka.Persistence names a plugin's actor after its section, and creates it for the first persistent actor.
        var journal = config.GetString("akka.persistence.journal.plugin", "");
        if (system.SystemGuardian is ActorRefWithCell guardian && guardian.Children.Any(child => child.Path.Name == journal))
            yield return journal;
    }
}
