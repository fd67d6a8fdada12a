using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Persistence.Journal;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Sql;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Gives each group its own instances of the journal and snapshot store plugins that it names. They have the plugins' configuration, so
/// they use the same database. Users of one instance would share its transactions, its circuit breaker and the order of its replies, in
/// which one hanging write delays all later ones, for any persistence id. A separate instance also starts after the plugin's serializers
/// are registered, which is required to read storage format 1. Groups on the embedded journal use a <see cref="SharedInstance"/>.
/// </summary>
internal static class PluginInstances
{
    /// <summary>The class of the embedded journal.</summary>
    public const string EmbeddedJournal = "Akka.Persistence.Log.LogJournal, Akka.Persistence.Log";

    /// <summary>The class of the embedded snapshot store.</summary>
    public const string EmbeddedSnapshotStore = "Akka.Persistence.Log.FileSnapshotStore, Akka.Persistence.Log";

    private const string Instances = "akka.persistence.smr";
    private const string Journal = "akka.persistence.journal.plugin";
    private const string SnapshotStore = "akka.persistence.snapshot-store.plugin";
    private const string EmbeddedDispatcher = "akka.persistence.log.dispatcher";
    private const string EmbeddedExecutor = "Akka.Persistence.Log.Storage.BlockingExecutorConfigurator, Akka.Persistence.Log";

    /// <summary>
    /// Declares and validates the instances, and returns the settings with their ids. Throws <see cref="ConfigurationException"/> if they
    /// are unsuitable for a replica.
    /// </summary>
    public static GroupSettings DeclareAndValidate(ExtendedActorSystem system, GroupSettings settings)
    {
        var key = (typeof(PluginInstances), InstanceNameOf(system, settings), JournalGuard.InputsOf(settings), settings.FollowMode);
        var (journalId, snapshotsId) = ConfigCache.Get(system, key, _ =>
        {
            // The user's settings under the instance's own id override the plugin's, so the merged result is validated.
            var own = Declare(system, settings);
            JournalGuard.Check(system.Settings.Config, own);
            JournalGuard.CheckFolders(system.Settings.Config, own);
            EmbeddedAppender.CheckSettings(system.Settings.Config, own.JournalPluginId);
            ReplayFilters.Check(system.Settings.Config, own);
            SqliteDatabase.CreatePrivately(system.Settings.Config, own.JournalPluginId);
            SqliteDatabase.CreatePrivately(system.Settings.Config, own.SnapshotPluginId);
            JournalRoundTripCheck.Check(system, own.JournalPluginId);
            return (own.JournalPluginId, own.SnapshotPluginId);
        });
        return settings with { JournalPluginId = journalId, SnapshotPluginId = snapshotsId };
    }

    /// <summary>Adds the instances' sections to the configuration without starting them, and returns the settings with their ids.</summary>
    public static GroupSettings Declare(ExtendedActorSystem system, GroupSettings settings)
    {
        var name = InstanceNameOf(system, settings);
        var config = system.Settings.Config;
        var (journalId, journal) =
            InstanceOf(system, config, PluginOf(config, settings.JournalPluginId, Journal), $"{Instances}.{name}.journal");
        var (snapshotsId, snapshots) =
            InstanceOf(system, config, PluginOf(config, settings.SnapshotPluginId, SnapshotStore), $"{Instances}.{name}.snapshot-store");

        // Each injection reloads Akka's serializers, and a thousand groups may share one instance.
        var sections = ReplayFilters.DefaultFor(config, settings, journalId);
        if (!config.HasPath($"{journalId}.class") || !config.HasPath($"{snapshotsId}.class"))
        {
            if (name != OwnNameOf(settings) && OwnSettingsOf(config, settings) is not null)
                sections = sections.SafeWithFallback(CopyOf(config, $"{Instances}.{OwnNameOf(settings)}", $"{Instances}.{name}"));
            sections = sections.SafeWithFallback(OnReplicaThreads(system, journalId, journal))
                .WithFallback(WithClosedBreaker(snapshotsId, snapshots));
        }

        sections = sections.SafeWithFallback(InstanceDefaults.CircuitBreakers(config, journalId, snapshotsId));
        if (!sections.IsEmpty)
            system.Settings.InjectTopLevelFallback(new MergedConfig(SqliteJournalRouter.WithInstances(config, sections, journalId)));
        return settings with { JournalPluginId = journalId, SnapshotPluginId = snapshotsId };
    }

    /// <summary>Like <see cref="DeclareAndValidate"/>, for a component that uses only a snapshot store.</summary>
    public static GroupSettings DeclareAndValidateStore(ExtendedActorSystem system, GroupSettings settings)
    {
        // Where Akka.Persistence has not been used yet, its defaults are not in the configuration.
        Persistence.Persistence.Instance.Apply(system);
        JournalGuard.CheckSnapshotStore(system.Settings.Config, settings);
        var own = Declare(system, settings);
        JournalGuard.CheckFolders(system.Settings.Config, own with { JournalPluginId = own.SnapshotPluginId });
        SqliteDatabase.CreatePrivately(system.Settings.Config, own.SnapshotPluginId);
        return own;
    }

    /// <summary>Returns a plugin's section under another id.</summary>
    public static Config CopyOf(Config config, string plugin, string id) =>
        id.Split('.').Reverse().Aggregate(config.GetValue(plugin), static (value, key) => value.AtKey(key).Root).ToConfig();

    /// <summary>
    /// Moves the embedded journal's actor to the replicas' threads, which saves a thread wake-up; it only forwards records to its writer
    /// thread. A dispatcher that the user has chosen is kept.
    /// </summary>
    private static Config OnReplicaThreads(ActorSystem system, string id, Config journal)
    {
        var isAsShipped = journal.GetString($"{id}.class") == EmbeddedJournal
            && journal.GetString($"{id}.plugin-dispatcher") == EmbeddedDispatcher
            && system.Settings.Config.GetString($"{EmbeddedDispatcher}.executor") == EmbeddedExecutor;
        return isAsShipped
            ? ConfigurationFactory.ParseString(
                $"{id}.plugin-dispatcher = \"{HighThroughputDispatcher.On(system, SmrDispatchers.Replicas)}\"").WithFallback(journal)
            : journal;
    }

    /// <summary>
    /// The embedded store fails the load of a corrupt file. A few such loads must not fail the writes of all groups, which their repairs
    /// need. A limit that the user has changed is kept.
    /// </summary>
    private static Config WithClosedBreaker(string id, Config store)
    {
        const string Shipped = "3";
        var key = $"{id}.circuit-breaker.max-failures";
        return store.GetString($"{id}.class") == EmbeddedSnapshotStore && store.GetString(key) == Shipped
            ? ConfigurationFactory.ParseString($"{key} = 1000000").WithFallback(store)
            : store;
    }

    // The site's folder is added to its instance after that has been declared.
    private static string InstanceNameOf(ActorSystem system, GroupSettings settings)
    {
        if (settings.StorageName.Length > 0 || settings.Name == GroupPaths.Site)
            return OwnNameOf(settings);
        var config = system.Settings.Config;
        var journal = PluginOf(config, settings.JournalPluginId, Journal);
        var store = PluginOf(config, settings.SnapshotPluginId, SnapshotStore);
        return SharedInstance.NameFor(system, journal, store, OwnSettingsOf(config, settings)) ?? OwnNameOf(settings);
    }

    // A dot would open a section inside another group's section. A tilde is safe because no group name contains one.
    private static string OwnNameOf(GroupSettings settings) =>
        (settings.StorageName.Length > 0 ? settings.StorageName : settings.Name).Replace('.', '~');

    private static HoconValue? OwnSettingsOf(Config config, GroupSettings settings) =>
        config.GetValue($"{Instances}.{OwnNameOf(settings)}");

    private static string PluginOf(Config config, string named, string defaultKey) =>
        named.Length > 0 ? named : config.GetString(defaultKey);

    private static (string Id, Config Section) InstanceOf(ActorSystem system, Config config, string plugin, string own)
    {
        var name = config.GetValue(plugin).GetChildObject("class").GetString();
        var type = Type.GetType(name) ?? throw new ConfigurationException($"{plugin}.class = \"{name}\": there is no such type.");
        var id = IsTiedToItsId(type) ? plugin : own;
        var section = CopyOf(config, plugin, id);
        return SqlPlugins.Includes(config, plugin) || SqlPlugins.Includes(config, id)
            ? SqlInstances.Substitute(system, config, id, section)
            : (id, section);
    }

    /// <summary>
    /// Returns true for proxies of a remote store. They depend on their own plugin id, or are told the store's location by code that knows
    /// only that id.
    /// </summary>
    private static bool IsTiedToItsId(Type type) => type == typeof(PersistencePluginProxy) || type.IsSubclassOf(typeof(AsyncWriteProxy));
}
