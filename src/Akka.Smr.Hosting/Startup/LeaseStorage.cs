using Akka.Actor;
using Akka.Smr.Extensibility;

namespace Akka.Smr.Hosting.Startup;

/// <summary>Prepares the <c>DataFolder</c> of the group that stores leases.</summary>
internal static class LeaseStorage
{
    /// <summary>A <see cref="GroupPreparation"/>. The options are under the group's default name, even if it has another.</summary>
    public static (GroupSettings Settings, bool? HasReplica) Prepare(ExtendedActorSystem system, GroupSettings group)
    {
        var config = system.Settings.Config;
        var dataFolder = config.GetString($"akka.persistence.smr.{SmrLeaseExtensions.Group}.journal.folder");
        var settings = GroupSettings.Create(SmrLeaseExtensions.Group, config);
        if (!settings.AllowVolatileJournal && PackageGroup.IsMember(system, settings))
            StorageCheck.CheckFolder(system, "The lease", dataFolder);
        SharedStorage.ApplyDataFolder(system, settings, dataFolder);
        return (group, null);
    }
}
