using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Sql;

/// <summary>Replaces the classes of Akka.Persistence.Sql in a group's plugin instances. The application's own plugins keep them.</summary>
internal static class SqlInstances
{
    /// <summary>Returns the id and the section of an instance, which are the given ones unless its class is replaced.</summary>
    /// <param name="system">The node.</param>
    /// <param name="config">The caller's view of its configuration, to which another thread may have added the instance since.</param>
    /// <param name="id">The instance's id. The application's settings under it take precedence over the section.</param>
    /// <param name="section">The copy of the plugin's section under that id.</param>
    public static (string Id, Config Section) Substitute(ActorSystem system, Config config, string id, Config section)
    {
        var given = config.HasPath(id) ? PluginInstances.CopyOf(config, id, id) : Config.Empty;
        var merged = given.SafeWithFallback(section);
        var stock = merged.GetString($"{id}.class").Split(',')[0].Trim();
        if (stock is not (SqlPlugins.StockJournal or SqlPlugins.StockSnapshotStore))
            return (id, section);
        var isJournal = stock == SqlPlugins.StockJournal;
        var settings = isJournal ? SqlPluginSettings.OfJournal(merged, id) : SqlPluginSettings.OfSnapshotStore(merged, id);
        var provider = SqlConnector.ProviderOf(system, settings.Section);
        var hasOwnTable = given.HasPath($"{id}.{settings.MappingName}.journal.table-name");
        string replacement;
        if (SqlConnector.IsPostgreSql(provider))
            replacement = isJournal ? SqlPlugins.PostgreSqlJournal : SqlPlugins.PostgreSqlSnapshotStore;
        else if (IsSqlite(provider) && isJournal && !hasOwnTable && OwnTableRules.NameFor(settings) is not null)
            replacement = SqlPlugins.SqliteJournal;
        else
            return (id, section);

        // A fallback cannot replace a class that the application has set under the instance's id.
        var target = given.HasPath($"{id}.class") ? $"{id}-replaced" : id;
        var overrides = ConfigurationFactory.ParseString(
            $"{target}.class = \"{replacement}\"\n{(hasOwnTable ? $"{target}.{OwnTableRules.HasOwnTable} = on" : "")}");
        return (target, overrides.WithFallback(PluginInstances.CopyOf(merged, id, target)));
    }

    public static bool IsSqlite(string provider) => provider.Contains("SQLite", StringComparison.OrdinalIgnoreCase);
}
