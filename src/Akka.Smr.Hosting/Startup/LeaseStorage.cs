using Akka.Actor;

namespace Akka.Smr.Hosting.Startup;

/// <summary><see cref="SharedStorage"/> for the group that keeps leases. That one starts with the actor system, as an extension: so this is an extension before it.</summary>
internal sealed class LeaseStorage : ExtensionIdProvider<LeaseStorage>, IExtension
{
    public override LeaseStorage CreateExtension(ExtendedActorSystem system)
    {
        // It brings the defaults of groups.
        _ = Smr.Get(system);
        var config = system.Settings.Config;
        var dataFolder = config.GetString($"akka.persistence.smr.{SmrLeaseExtensions.Group}.journal.folder");
        var settings = GroupSettings.Create(SmrLeaseExtensions.Group, config);
        if (!settings.AllowVolatileJournal && Coordination.Model.Membership.IsMember(system, settings))
            StorageCheck.CheckFolder(system, "The lease", dataFolder);
        SharedStorage.Place(system, settings, dataFolder);
        return this;
    }
}
