using Akka.Configuration;

namespace Akka.Persistence.Log;

/// <summary>The settings of the embedded journal and snapshot store.</summary>
public static class LogPersistence
{
    /// <summary>
    /// The defaults of all settings. Add them as a fallback: <c>ActorSystem.Create("bank",
    /// mine.WithFallback(LogPersistence.DefaultConfig))</c>. Your configuration must select the plugins
    /// (<c>akka.persistence.journal.log</c> and <c>akka.persistence.snapshot-store.files</c>) and set <c>akka.persistence.log.folder</c>.
    /// </summary>
    public static Config DefaultConfig { get; } = ConfigurationFactory.FromResource(
        "Akka.Persistence.Log.reference.conf", typeof(LogPersistence).Assembly);
}
