using Akka.Configuration;

namespace Akka.Smr.Storage.Journal;

/// <summary>The settings in which a group's journal and snapshot store differ from Akka.NET's defaults.</summary>
internal static class InstanceDefaults
{
    private static readonly Config AkkaDefaults = Persistence.Persistence.DefaultConfig();

    /// <summary>
    /// A write that takes longer than 3 s has failed for the replica, and storage that has recovered is used again after 1 s. That includes
    /// the snapshot store, because it keeps the journal's high-water mark and a replica cannot restart without it.
    /// </summary>
    public static IReadOnlyList<(string Plugin, string Key, string Value)> Breakers { get; } =
    [
        ("journal", "circuit-breaker.max-failures", "3"),
        ("journal", "circuit-breaker.call-timeout", "3 s"),
        ("journal", "circuit-breaker.reset-timeout", "1 s"),
        ("snapshot-store", "circuit-breaker.reset-timeout", "1 s"),
    ];

    /// <summary>The circuit breaker settings that the application has not set for the instance or in Akka's fallbacks.</summary>
    public static Config CircuitBreakers(Config config, string journalId, string snapshotsId)
    {
        var lines =
            from setting in Breakers
            let key = $"{(setting.Plugin == "journal" ? journalId : snapshotsId)}.{setting.Key}"
            let fallback = $"akka.persistence.{setting.Plugin}-plugin-fallback.{setting.Key}"
            where !config.HasPath(key) && (!config.HasPath(fallback) || config.GetString(fallback) == AkkaDefaults.GetString(fallback))
            select $"{key} = {setting.Value}";
        return string.Join('\n', lines);
    }
}
