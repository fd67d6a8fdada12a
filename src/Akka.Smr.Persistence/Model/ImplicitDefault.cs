using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Smr.Persistence.Model;

/// <summary>
/// Records that Akka.Hosting has made a journal the default because of its name alone. That must not replace a durable plugin of the
/// application, whose actors would then recover without their data.
/// </summary>
/// <param name="ids">The journal's plugins.</param>
/// <param name="before">The application's configuration before the journal was added.</param>
/// <param name="final">Returns the configuration after all calls.</param>
internal sealed class ImplicitDefault(JournalPluginIds ids, Config before, Func<Config> final) : Setup
{
    public const string JournalKey = "akka.persistence.journal.plugin";
    public const string SnapshotStoreKey = "akka.persistence.snapshot-store.plugin";

    private const string LocalStore = "akka.persistence.snapshot-store.local";

    private static readonly string[] WithoutData =
        ["", "akka.persistence.journal.inmem", "akka.persistence.snapshot-store.inmem", "akka.persistence.no-snapshot-store"];

    /// <summary>Throws <see cref="ConfigurationException"/> if the journal has replaced a durable journal or snapshot store.</summary>
    public void Check()
    {
        var config = final();
        var journal = ApplicationPlugin(config, JournalKey, ids.Journal) ?? "";
        var hasJournal = journal != ids.Journal && !WithoutData.Contains(journal);
        if (hasJournal && config.GetString(JournalKey) == ids.Journal)
            throw Replaces(JournalKey, journal);

        // The actors of a durable journal have Akka's local store unless the application names another.
        var store = ApplicationPlugin(config, SnapshotStoreKey, ids.SnapshotStore) ?? (hasJournal ? LocalStore : "");
        if (store != ids.SnapshotStore && !WithoutData.Contains(store) && config.GetString(SnapshotStoreKey) == ids.SnapshotStore)
            throw Replaces(SnapshotStoreKey, store);
    }

    private static ConfigurationException Replaces(string key, string plugin) => new(
        $"WithReplicatedJournal would replace the application's {key}, \"{plugin}\", so persistent actors would start without the data "
        + "that they have there. To keep that plugin, and to import from it with JournalImport, set IsDefault = false. If the "
        + "replicated journal already has the data, or the actors need none of it, set IsDefault = true.");

    /// <summary>Akka's own defaults name the local store too, and only they define its class.</summary>
    private static bool IsChosenIn(Config layer, string key) =>
        layer.GetString(key) is { } plugin && !(plugin == LocalStore && layer.HasPath($"{LocalStore}.class"));

    /// <summary>Returns the plugin that a key would name without the journal. Settings that were appended later are fallbacks.</summary>
    private string? ApplicationPlugin(Config config, string key, string own)
    {
        if (IsChosenIn(before, key))
            return before.GetString(key);
        for (var layer = config; layer is not null; layer = layer.Fallback)
        {
            if (IsChosenIn(layer, key) && layer.GetString(key) != own)
                return layer.GetString(key);
        }

        return null;
    }
}
