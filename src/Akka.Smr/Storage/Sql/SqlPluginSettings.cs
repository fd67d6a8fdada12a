using System.Collections.Concurrent;
using System.Reflection;
using Akka.Configuration;

namespace Akka.Smr.Storage.Sql;

/// <summary>The section of a plugin of Akka.Persistence.Sql, completed with that package's defaults as the plugin would do it.</summary>
/// <param name="Section">The plugin's section.</param>
/// <param name="MappingName">The key of its table mapping.</param>
/// <param name="Mapping">That mapping.</param>
internal sealed record SqlPluginSettings(Config Section, string MappingName, Config Mapping)
{
    private const string Package = "Akka.Persistence.Sql";

    private static readonly ConcurrentDictionary<string, Config> Defaults = new(StringComparer.Ordinal);

    /// <summary>True if the plugin may create its tables.</summary>
    public bool MayCreateTables => Section.GetBoolean("auto-initialize");

    /// <summary>The configured name of a journal's table.</summary>
    public string JournalTable => NameOf("journal.table-name");

    /// <summary>The configured name of a snapshot store's table.</summary>
    public string SnapshotTable => NameOf("snapshot.table-name");

    /// <summary>The schema of the tables; null if the search path decides.</summary>
    public string? Schema { get; init; } = Mapping.GetString("schema-name") is { Length: > 0 } schema ? schema : null;

    public static SqlPluginSettings OfJournal(Config config, string plugin)
    {
        var section = SectionOf(config, plugin, "persistence.conf", "journal");
        return Of(section, plugin, section.GetString("table-compatibility-mode") ?? section.GetString("table-mapping"));
    }

    public static SqlPluginSettings OfSnapshotStore(Config config, string plugin)
    {
        var section = SectionOf(config, plugin, "snapshot.conf", "snapshot-store");
        return Of(section, plugin, section.GetString("table-mapping"));
    }

    /// <summary>Returns the name of a table or column from the mapping. Names that a mapping omits are those of the default one.</summary>
    public string NameOf(string key) => Mapping.GetString(key) ?? Section.GetString($"default.{key}");

    private static Config SectionOf(Config config, string plugin, string resource, string kind) => config.GetConfig(plugin).WithFallback(
        Defaults.GetOrAdd(kind, _ =>
            ConfigurationFactory.FromResource($"{Package}.{resource}", Assembly.Load(Package)).GetConfig($"akka.persistence.{kind}.sql")));

    private static SqlPluginSettings Of(Config section, string plugin, string mapping) => section.HasPath(mapping)
        ? new SqlPluginSettings(section, mapping, section.GetConfig(mapping))
        : throw new ConfigurationException($"{plugin}.table-mapping is \"{mapping}\", but {plugin}.{mapping} does not exist.");
}
