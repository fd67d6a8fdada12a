using System.Runtime.Serialization;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// This node's <c>restore-from</c> for a region. An unreadable file does not stop the node, because the setting is ignored once the region
/// exists. It does prevent a bootstrap, which would otherwise create an empty region. So does a restore setting that has no effect.
/// </summary>
internal sealed class RestoreSource(RegionSettings settings, Smr smr)
{
    private readonly BackupApi _backups = new(smr, settings.Name);
    private BackupSeed? _seed;
    private string _file = "";
    private DateTimeOffset? _unreportedCut;
    private string? _fault;
    private string? _refusal;
    private string? _logged;
    private bool? _hasErasures;

    /// <summary>Returns the backup for this node's heartbeat; null if there is none or the region exists.</summary>
    public BackupSeed? SeedFor(RegionPlan plan) => plan.IsFounded ? null
        : (_refusal = _backups.FindUnusedSetting(settings.RestoreFrom, settings.Group)) is null ? WithErasures(Seed())
        : new BackupSeed("", []);

    /// <summary>Returns the reason why the nodes' files keep the region from starting, with the remedy; null if there is none.</summary>
    public static string? ObstacleIn(RegionPlan plan) =>
        plan.IsFounded || plan.Nodes.All(node => node.Backup is not "" && node.Backup == plan.Nodes[0].Backup)
            ? null
            : string.Join(", ", plan.Nodes.Select(static node => $"{node.Name} has {Describe(node)}"))
                + ". Set restore-from to a copy of the same backup of this region on every node. A time in restore-at must be "
                + "the same too. The nodes' logs have the details.";

    /// <summary>Logs why the region cannot be restored according to a new plan, unless that was logged last.</summary>
    public void Check(RegionPlan plan)
    {
        var own = plan.Find(settings.NodeName);
        string? warning = null;
        if (plan.IsFounded && settings.RestoreFrom.Length > 0 && !MayBeSourceOf(plan))
        {
            warning = $"restore-from = \"{settings.RestoreFrom}\" is ignored, because the region already exists and was not restored from "
                + "that backup. To restore it, stop all nodes, empty their storage, and start them again.";
            Log(LogLevel.WarningLevel, warning);
        }
        else if (!plan.IsFounded && own is { Backup: "" } && (warning = _refusal ?? _fault) is not null)
        {
            Log(LogLevel.ErrorLevel, warning);
        }
        else if (own is not null && ObstacleIn(plan) is { } obstacle)
        {
            Log(LogLevel.ErrorLevel, $"it cannot start, because {obstacle}");
        }

        var awaitsErasures = plan is { IsFounded: true, AwaitsErasures: true };
        _backups.SetRestoreWarning(awaitsErasures ? RestoreGate.Describe(settings.Name) : warning);
        if (_unreportedCut is { } cut && plan.IsSuspended && plan.RestoredFrom == _seed?.Id)
        {
            _unreportedCut = null;
            smr.System.Log.Info("Region {0} is restored to {1}, the last cut up to restore-at.", settings.Name, $"{cut:O}");
        }
    }

    /// <summary>Returns the settings of a local replica. A restored shard is bootstrapped from its backup or not at all.</summary>
    public GroupSettings Apply(GroupSettings replica, RegionPlan plan, int number)
    {
        if (plan.Find(number) is not { IsRestored: true } || replica.Bootstrap != BootstrapMode.New)
            return replica;
        if (Seed()?.Id == plan.RestoredFrom)
            return replica with { RestoreFrom = _file };
        if (plan.IsSuspended)
        {
            Log(
                LogLevel.WarningLevel,
                $"it was restored from the backup {plan.RestoredFrom}, which restore-from does not name on this node. A shard whose "
                + "restore is not complete cannot start until it does.");
        }

        return replica with { Bootstrap = BootstrapMode.Join };
    }

    /// <summary>A file that is gone or unreadable may have been the source. It is not read again for each plan.</summary>
    private bool MayBeSourceOf(RegionPlan plan) =>
        plan.RestoredFrom is { } source && ((_fault is null ? Seed() : _seed)?.Id is not { Length: > 0 } id || id == source);

    private static string Describe(RegionNode node) => node.Backup switch
    {
        null => "no restore-from",
        "" => "an unusable backup",
        var id => $"the backup {id}",
    };

    /// <summary>Adds whether a purge has recorded erasures. The region must not start while that is unknown.</summary>
    private BackupSeed? WithErasures(BackupSeed? seed)
    {
        if (seed is not { Id.Length: > 0 } || settings.RestorePurged)
            return seed;
        try
        {
            _hasErasures ??= new ErasureRecords(settings.Name, settings.Group.Backup).Peek(settings.RestoreFrom).Count > 0;
            return seed with { HasErasures = _hasErasures.Value };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            _refusal = $"it cannot tell which aggregates were purged after its backup, and waits: {failure.Message} To restore such "
                + $"aggregates too, set akka.smr.regions.{settings.Name}.restore-purged = on.";
            return new BackupSeed("", []);
        }
    }

    private BackupSeed? Seed()
    {
        if (settings.RestoreFrom.Length == 0 || _seed is not null)
            return _seed;
        try
        {
            (var id, _file, _unreportedCut, var plan) = _backups.OpenForRestore(settings.RestoreFrom, settings.RestoreAtTime);

            // A plan that this version cannot read makes the file unusable.
            _ = PackedPlan.Read(plan);
            return _seed = new BackupSeed(id, plan);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException or ArgumentException
            or SerializationException)
        {
            _fault = $"it cannot be restored from \"{settings.RestoreFrom}\": {failure.Message} The region waits for a usable file. "
                + $"To start it empty, set akka.smr.regions.{settings.Name}.restore-from = \"\".";
            return new BackupSeed("", []);
        }
    }

    private void Log(LogLevel level, string message)
    {
        if (message == _logged)
            return;
        _logged = message;
        if (level == LogLevel.ErrorLevel)
            smr.System.Log.Error("Region {0}: {1}", settings.Name, message);
        else
            smr.System.Log.Warning("Region {0}: {1}", settings.Name, message);
    }
}
