using Akka.Actor;
using Akka.Event;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Members;
using Akka.Smr.Coordination.Etcd.Services;
using Akka.Smr.Coordination.Etcd.Settings;
using Akka.Smr.Observability;

namespace Akka.Smr.Coordination.Etcd.Server;

/// <summary>Creates the <see cref="EtcdServiceContext"/> of an actor system.</summary>
internal static class EtcdServiceContextFactory
{
    /// <summary>
    /// Creates the context, and starts the coordination extension if necessary. Throws
    /// <see cref="Akka.Configuration.ConfigurationException"/> for invalid settings.
    /// </summary>
    public static EtcdServiceContext Create(ActorSystem system, CancellationToken stopping)
    {
        var settings = EtcdSettings.Create(system.Settings.Config);
        EtcdSettings.Section.LogWarnings(system);
        var coordination = Coordination.Get(system);
        var group = coordination.Settings.Group;
        var members = new GroupMembers(Smr.Get(system).Client(group), $"{system.Name}/{group}", () => coordination.Store.HasOnlyCopy);
        var access = new AccessStore(coordination, members);
        return new EtcdServiceContext(
            settings,
            new GroupStore(coordination, settings.MaxRequestBytes),
            members,
            new Users(settings, (name, ended) => access.ReadAvailable(null, new() { User = name }, ended), () => system.Scheduler.Now),
            access,
            Logging.GetLogger(system, typeof(EtcdServer)),
            stopping)
        {
            Audit = AuditTrail.Of(system),
        };
    }
}
