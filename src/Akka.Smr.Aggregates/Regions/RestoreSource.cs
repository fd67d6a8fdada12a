using System.Runtime.Serialization;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// This node's <c>restore-from</c> for a region. An unreadable file does not stop the node, because the setting is ignored once the region
/// exists. It does prevent a bootstrap, which would otherwise create an empty region.
/// </summary>
internal sealed class RestoreSource(RegionSettings settings, ILoggingAdapter log)
{
    private BackupSeed? _seed;
    private string? _fault;
    private string? _logged;

    /// <summary>Returns the backup for this node's heartbeat; null if there is none or the region exists.</summary>
    public BackupSeed? SeedFor(RegionPlan plan) => plan.IsFounded ? null : Seed();

    /// <summary>Logs why the region cannot be restored according to a new plan, unless that was logged last.</summary>
    public void Check(RegionPlan plan)
    {
        var own = plan.Find(settings.NodeName);
        if (plan.IsFounded && settings.RestoreFrom.Length > 0 && plan.RestoredFrom is null)
        {
            Log(
                LogLevel.WarningLevel,
                $"restore-from = \"{settings.RestoreFrom}\" is ignored, because the region already exists and was not restored from a "
                + "backup. To restore it, stop all nodes, empty their storage, and start them again.");
        }
        else if (!plan.IsFounded && own is { Backup: "" } && _fault is not null)
        {
            Log(LogLevel.ErrorLevel, _fault);
        }
        else if (!plan.IsFounded && own is not null && plan.Nodes.FirstOrDefault(node => node.Backup != own.Backup) is { } other)
        {
            Log(
                LogLevel.ErrorLevel,
                $"it cannot start, because {own.Name} has {Describe(own)} and {other.Name} has {Describe(other)}. "
                + "Set restore-from to a copy of the same file on every node.");
        }
    }

    /// <summary>Returns the settings of a local replica. A restored shard is bootstrapped from its backup or not at all.</summary>
    public GroupSettings Apply(GroupSettings replica, RegionPlan plan, int number)
    {
        if (plan.Find(number) is not { IsRestored: true } || replica.Bootstrap != BootstrapMode.New)
            return replica;
        if (Seed()?.Id == plan.RestoredFrom)
            return replica with { RestoreFrom = settings.RestoreFrom };
        if (plan.IsSuspended)
        {
            Log(
                LogLevel.WarningLevel,
                $"it was restored from the backup {plan.RestoredFrom}, which restore-from does not name on this node. A shard whose "
                + "restore is not complete cannot start until it does.");
        }

        return replica with { Bootstrap = BootstrapMode.Join };
    }

    private static string Describe(RegionNode node) => node.Backup switch
    {
        null => "no restore-from",
        "" => "an unreadable backup",
        var id => $"the backup {id}",
    };

    private BackupSeed? Seed()
    {
        if (settings.RestoreFrom.Length == 0 || _seed is not null)
            return _seed;
        try
        {
            var archive = BackupArchive.Open(settings.RestoreFrom);
            if (archive.Manifest.Region != settings.Name)
            {
                throw new InvalidDataException(archive.Manifest.Region is { } region
                    ? $"It is a backup of the region \"{region}\", and can be restored only under that name."
                    : "It is the backup of a single group. Take a region's backup with RegionClient.Backup.");
            }

            PackedPlan.Read(archive.Manifest.Plan);
            return _seed = new BackupSeed(archive.Id, archive.Manifest.Plan);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException or ArgumentException
            or SerializationException)
        {
            _fault = $"it cannot be restored from \"{settings.RestoreFrom}\": {failure.Message} The region waits for a usable file.";
            return new BackupSeed("", []);
        }
    }

    private void Log(LogLevel level, string message)
    {
        if (message == _logged)
            return;
        _logged = message;
        if (level == LogLevel.ErrorLevel)
            log.Error("Region {0}: {1}", settings.Name, message);
        else
            log.Warning("Region {0}: {1}", settings.Name, message);
    }
}
