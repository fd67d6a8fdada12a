using Akka.Actor;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Clients.Backups;

/// <summary>
/// A proxy through which one backup reads a group that was not started on this node. The node does not list the group, so the application
/// can still start it with its own settings.
/// </summary>
internal sealed class TemporaryProxy : IDisposable
{
    private static long _created;

    public TemporaryProxy(ExtendedActorSystem system, string group, IEnumerable<string> addresses)
    {
        var requested = GroupSettings.Create(group, system.Settings.Config) with
        {
            Members = [.. addresses.Select(static (address, index) => new MemberAddress($"{index + 1}", address))],
            BootstrapExpect = 0,
            Role = "",
        };
        var settings = NodeSettingsResolver.Complete(system, requested, hostsReplica: false);
        var name = $"smr-temporary-{Interlocked.Increment(ref _created)}";
        var proxy = system.SystemActorOf(GroupProxy.Props(settings, localReplica: null).OnDispatcherOf(settings), name);
        Client = new SmrClient(group, proxy, system) { BackupSettings = settings.Backup };
    }

    public SmrClient Client { get; }

    /// <summary>Stops the proxy after the requests that it has got, which release the backup's replica.</summary>
    public void Dispose() => Client.Proxy.Tell(PoisonPill.Instance, ActorRefs.NoSender);
}
