using Akka.Actor;
using Akka.Event;
using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Node.Validation;

/// <summary>Warns of settings of a database that put a group or the application at risk. Each warning is logged once.</summary>
internal sealed class DatabaseWarnings(ExtendedActorSystem system, ILoggingAdapter log)
{
    private readonly HashSet<(string Journal, bool IsLate)> _checkedTables = [];
    private readonly HashSet<string> _sharedTables = new(StringComparer.Ordinal);
    private readonly HashSet<string> _connections = new(StringComparer.Ordinal);

    /// <summary>Checks a group that has just started its replica.</summary>
    public void CheckAtStart(GroupSettings settings) => CheckTable(settings, isLate: false);

    /// <summary>Checks it again when the application's persistent actors have started, and asks the server without blocking.</summary>
    public void CheckLater(GroupSettings settings)
    {
        if (!CheckTable(settings, isLate: true))
            return;
        foreach (var plugin in new[] { settings.JournalPluginId, settings.SnapshotPluginId })
        {
            if (SynchronousCommitCheck.ConnectionStringOf(system.Settings.Config, plugin) is { } connection && _connections.Add(connection))
                _ = CheckCommits(plugin, connection);
        }
    }

    /// <summary>Returns false if another group with the same journal was checked already, as for the shards of a region.</summary>
    private bool CheckTable(GroupSettings settings, bool isLate)
    {
        if (!_checkedTables.Add((settings.JournalPluginId, isLate)))
            return false;
        if (SharedTableCheck.Warning(system, settings) is { } warning && _sharedTables.Add(settings.JournalPluginId))
            log.Warning("{0}", warning);
        return true;
    }

    private async Task CheckCommits(string plugin, string connection)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            if (await SynchronousCommitCheck.Warning(plugin, connection).ConfigureAwait(false) is { } warning)
                log.Warning("{0}", warning);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            log.Info("{0}: cannot check that synchronous_commit is on: {1}", plugin, failure.Message);
        }
    }
}
