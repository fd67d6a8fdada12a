using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.Slots;

/// <summary>
/// Declares the journal instance of a group's or region's slots. It has the group's database, but a table of its own: a claim that loses a
/// race fails every write of its batch, and leaves a gap in the table's ordering, for which the application's queries would wait.
/// </summary>
internal static class SlotJournal
{
    /// <summary>The default name of the table.</summary>
    public const string Table = "smr_slots";

    /// <summary>Returns the settings with the id of that instance. The user's settings under that id take precedence.</summary>
    /// <param name="system">The node.</param>
    /// <param name="settings">The group, with the ids of its own plugin instances.</param>
    public static GroupSettings Declare(ExtendedActorSystem system, GroupSettings settings)
    {
        var config = system.Settings.Config;
        var id = $"akka.persistence.smr.{settings.Owner.Replace('.', '~')}.slots";
        var mapping = Text("table-compatibility-mode") ?? Text("table-mapping") ?? "default";

        // Claims have no tags, and are never deleted. Lost races must not open the circuit breaker, which would fail the checks.
        var overrides = ConfigurationFactory.ParseString($$"""
            {{id}} {
              {{mapping}}.journal.table-name = {{Table}}
              {{OwnTableRules.HasOwnTable}} = on
              tag-write-mode = Csv
              delete-compatibility-mode = off
              circuit-breaker.max-failures = 1000000
            }
            """);
        system.Settings.InjectTopLevelFallback(
            new MergedConfig(overrides.WithFallback(PluginInstances.CopyOf(config, settings.JournalPluginId, id))));
        return settings with { JournalPluginId = id };

        string? Text(string key) => config.GetString($"{settings.JournalPluginId}.{key}", null) is { Length: > 0 } text ? text : null;
    }
}
