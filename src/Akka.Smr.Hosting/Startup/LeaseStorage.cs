using Akka.Actor;

namespace Akka.Smr.Hosting.Startup;

/// <summary>
/// Applies <see cref="SharedStorage"/> to the group that stores leases. That group is started by an extension together with the actor
/// system, so this is an extension that is registered before it.
/// </summary>
internal sealed class LeaseStorage : ExtensionIdProvider<LeaseStorage>, IExtension
{
    public override LeaseStorage CreateExtension(ExtendedActorSystem system)
    {
        // Loads the default group settings.
        _ = Smr.Get(system);
        var config = system.Settings.Config;
        var dataFolder = config.GetString($"akka.persistence.smr.{SmrLeaseExtensions.Group}.journal.folder");
        var settings = GroupSettings.Create(SmrLeaseExtensions.Group, config);
        if (!settings.AllowVolatileJournal && Coordination.Model.Membership.IsMember(system, settings))
            StorageCheck.CheckFolder(system, "The lease", dataFolder);
        SharedStorage.ApplyDataFolder(system, settings, dataFolder);
        return this;
    }
}
