using Akka.Actor;

namespace Akka.Smr.Hosting.Starting;

/// <summary><see cref="SharedStorage"/> for the group that keeps leases. That one starts with the actor system, as an extension: so this is an extension before it.</summary>
internal sealed class LeaseStorage : ExtensionIdProvider<LeaseStorage>, IExtension
{
    public override LeaseStorage CreateExtension(ExtendedActorSystem system)
    {
        // It brings the defaults of groups.
        _ = Smr.Get(system);
        var config = system.Settings.Config;
        var dataFolder = config.GetString($"akka.persistence.smr.{SmrLeaseExtensions.Group}.journal.folder");
        SharedStorage.Place(system, GroupSettings.Create(SmrLeaseExtensions.Group, config), dataFolder);
        return this;
    }
}
