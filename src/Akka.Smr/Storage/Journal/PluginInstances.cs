using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Gives each group a journal and a snapshot store of its own: further instances of the plugins that it names, with their
/// configuration, so that they use the same database. Whoever shares an instance shares its fate: its transactions, its circuit
/// breaker, and the order of its answers, in which one write that hangs holds back all that come after it, of whatever persistence id.
/// An instance of one's own is also started when the plugin's serializers are known, which reading format 1 needs.
/// </summary>
internal static class PluginInstances
{
    private const string Journal = "akka.persistence.journal.plugin";
    private const string SnapshotStore = "akka.persistence.snapshot-store.plugin";
    private const string EmbeddedJournal = "Akka.Persistence.Log.LogJournal, Akka.Persistence.Log";
    private const string EmbeddedDispatcher = "akka.persistence.log.dispatcher";
    private const string EmbeddedExecutor = "Akka.Persistence.Log.Storage.BlockingExecutorConfigurator, Akka.Persistence.Log";
    private const string FormerEmbeddedExecutor = "Akka.Persistence.Log.Storage.SleepingThread, Akka.Persistence.Log";

    /// <summary>The same settings with the instances' ids. Throws <see cref="ConfigurationException"/> if they are not fit for a replica.</summary>
    public static GroupSettings Give(ExtendedActorSystem system, GroupSettings settings)
    {
        // What the user has written under the instance's own id goes over the plugin's: it is judged like that.
        var own = Declare(system, settings);
        JournalGuard.Check(system.Settings.Config, own);
        JournalGuard.CheckReplayFilter(system.Settings.Config, own.JournalPluginId);
        JournalRoundTripCheck.Check(system, own.JournalPluginId);
        return own;
    }

    /// <summary>The same settings with the instances' ids. Their sections are in the configuration then, and nothing has been started.</summary>
    public static GroupSettings Declare(ExtendedActorSystem system, GroupSettings settings)
    {
        // No name of a group has a tilde, and a dot would begin a section inside another group's.
        var name = (settings.StorageName.Length > 0 ? settings.StorageName : settings.Name).Replace('.', '~');
        var config = system.Settings.Config;
        var (journalId, journal) = InstanceOf(config, settings.JournalPluginId, Journal, $"akka.persistence.smr.{name}.journal");
        var (snapshotsId, snapshots) = InstanceOf(config, settings.SnapshotPluginId, SnapshotStore, $"akka.persistence.smr.{name}.snapshot-store");

        // Each layer of a configuration makes it slower to read, and a thousand groups may share one instance.
        var sections = InstanceDefaults.ReplayFilter(config, journalId);
        if (!config.HasPath($"{journalId}.class") || !config.HasPath($"{snapshotsId}.class"))
            sections = sections.SafeWithFallback(BesideReplicas(system, journalId, journal)).WithFallback(snapshots);
        sections = sections.SafeWithFallback(InstanceDefaults.CircuitBreakers(config, journalId, snapshotsId));
        if (!sections.IsEmpty)
            system.Settings.InjectTopLevelFallback(sections);
        return settings with { JournalPluginId = journalId, SnapshotPluginId = snapshotsId };
    }

    /// <summary>
    /// The actor of the embedded journal only hands records on to the thread that writes them: it runs where replicas do, and no thread is woken for it.
    /// Threads that the user has chosen for it stay.
    /// </summary>
    private static Config BesideReplicas(ActorSystem system, string id, Config journal)
    {
        var isAsShipped = journal.GetString($"{id}.class") == EmbeddedJournal
            && journal.GetString($"{id}.plugin-dispatcher") == EmbeddedDispatcher
            && system.Settings.Config.GetString($"{EmbeddedDispatcher}.executor") is EmbeddedExecutor or FormerEmbeddedExecutor;
        return isAsShipped
            ? ConfigurationFactory.ParseString($"{id}.plugin-dispatcher = \"{HighThroughputDispatcher.On(system, SmrDispatchers.Replicas)}\"").WithFallback(journal)
            : journal;
    }

    private static (string Id, Config Section) InstanceOf(Config config, string named, string systems, string own)
    {
        var plugin = named.Length > 0 ? named : config.GetString(systems);
        var section = config.GetValue(plugin);
        var name = section.GetChildObject("class").GetString();
        var type = Type.GetType(name) ?? throw new ConfigurationException($"{plugin}.class = \"{name}\": there is no such type.");
        var id = IsTiedToItsId(type) ? plugin : own;
        return (id, id.Split('.').Reverse().Aggregate(section, static (value, key) => value.AtKey(key).Root).ToConfig());
    }

    /// <summary>Proxies of a store elsewhere: they go by their own name, or are told where the store is by somebody who knows only that.</summary>
    private static bool IsTiedToItsId(Type type) => type == typeof(PersistencePluginProxy) || type.IsSubclassOf(typeof(AsyncWriteProxy));
}
