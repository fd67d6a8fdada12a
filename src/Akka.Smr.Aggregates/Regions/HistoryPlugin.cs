using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Copies the events of a region to its history. The package Akka.Smr.Aggregates.History has the implementation.</summary>
internal abstract class HistoryPlugin
{
    private const string Package = "Akka.Smr.Aggregates.History";

    /// <summary>Reads the events of single aggregates. It is available once the region has started.</summary>
    public abstract Protocol.IHistoryReader Reader { get; }

    /// <summary>Loads the plugin for a region; null if the region has no history. Throws if the history is not configured.</summary>
    public static HistoryPlugin? For(ExtendedActorSystem system, RegionSettings settings)
    {
        if (settings.History.Length == 0)
            return null;
        var type = Type.GetType($"{Package}.Archiving.JournalHistoryPlugin, {Package}")
            ?? throw new ConfigurationException(
                $"akka.smr.regions.{settings.Name}.history is \"{settings.History}\", but the package {Package} is missing. Add it to the "
                + "application.");
        var plugin = (HistoryPlugin)Activator.CreateInstance(type)!;
        plugin.Connect(system, settings);
        return plugin;
    }

    /// <summary>Reads the archived events of all aggregates that have had an id. Their positions name no shard.</summary>
    public abstract IAsyncEnumerable<Protocol.FeedEvent> NewestFirst(string id, CancellationToken cancellationToken);

    /// <summary>Adds the ids that have archived events since their last erasure, once the history has the feeds' present events.</summary>
    public abstract Task AddIds(HashSet<string> ids, CancellationToken cancellationToken);

    /// <summary>Throws if the journal may lose events that the shards on this node would keep. A proxy does not know that.</summary>
    public abstract void CheckDurability();

    /// <summary>Returns the history's part in a new purge.</summary>
    public abstract Purging.IHistoryPurge NewPurge(Purging.PurgeFindings findings, CancellationToken cancellation);

    /// <summary>Keeps the readers of the history waiting while the restored region repeats its erasures.</summary>
    public abstract void HoldAfterRestore(RegionMetrics region);

    /// <summary>Starts the archiver of a region whose groups have been started.</summary>
    public abstract void StartArchiver();

    /// <summary>Starts the history's journal on this node, as a member or as a proxy.</summary>
    protected abstract void Connect(ExtendedActorSystem system, RegionSettings settings);
}
