using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Journal;

namespace Akka.Smr.Aggregates.Migration;

/// <summary>Finds the journal plugin that a read journal belongs to. Akka.Persistence.Query has no API for that.</summary>
internal static class JournalPlugins
{
    public const string Remedy =
        "Pass the configuration path of the old journal, such as \"akka.persistence.journal.sql\", as journalPlugin to ActorMigration.";

    /// <summary>Returns the plugin's path if the plugin has event adapters for reading, and otherwise null.</summary>
    /// <exception cref="ArgumentException">Several plugins fit, and the choice affects the events.</exception>
    public static string? FindAdapting(ActorSystem system, object journal)
    {
        var config = system.Settings.Config;
        var candidates = Sections(config, "akka.persistence.query.journal")
            .Select(config.GetConfig)
            .Where(section => TypeOf(section.GetString("class", ""))?.Assembly == journal.GetType().Assembly)
            .Select(static section => section.GetString("write-plugin", ""))
            .Select(path => string.IsNullOrEmpty(path) ? config.GetString("akka.persistence.journal.plugin", "") : path)
            .Distinct()
            .ToList();
        if (candidates.Count == 0 && Sections(config, "akka.persistence.journal").FirstOrDefault(HasReadAdapters) is { } adapting)
        {
            Logging.GetLogger(system, typeof(ActorMigration)).Warning(
                "The journal plugin of {0} is unknown, so the migration may not apply the event adapters of {1}. {2}",
                journal.GetType(), adapting, Remedy);
        }

        if (!candidates.Any(HasReadAdapters))
            return null;
        return candidates is [var only] ? only : throw new ArgumentException(
            $"Cannot tell which event adapters apply: the read journal may belong to {string.Join(" or ", candidates)}. {Remedy}",
            nameof(journal));

        // An adapter whose type cannot be loaded counts as a read adapter, so that the journal reports the error.
        bool HasReadAdapters(string plugin) => plugin.Length > 0 && config.GetConfig($"{plugin}.event-adapters") is { IsEmpty: false } all
            && all.AsEnumerable().Any(static pair => TypeOf(pair.Value.GetString())?.IsAssignableTo(typeof(IReadEventAdapter)) != false);
    }

    private static Type? TypeOf(string? name) => string.IsNullOrEmpty(name) ? null : Type.GetType(name, throwOnError: false);

    private static IEnumerable<string> Sections(Config config, string path) => (config.GetConfig(path)?.AsEnumerable() ?? [])
        .Where(static pair => pair.Value.IsObject())
        .Select(pair => pair.Key.Contains('.', StringComparison.Ordinal) ? $"{path}.\"{pair.Key}\"" : $"{path}.{pair.Key}");
}
