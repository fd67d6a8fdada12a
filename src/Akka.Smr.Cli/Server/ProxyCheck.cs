using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Shared;
using Akka.Smr.Cli.Storage;
using Akka.Smr.Hosting.Startup;

namespace Akka.Smr.Cli.Server;

/// <summary>
/// Keeps a member from restarting as a proxy. It would report that it is ready, so a rolling restart would continue and stop the majority.
/// </summary>
internal static class ProxyCheck
{
    /// <summary>Throws if the server would run no replica, although its folder has one.</summary>
    public static void Run(ServerSettings server, Config config)
    {
        var own = $"{server.Host}:{server.PeerPort}";
        var address = Address.Parse(server.AddressOf(own)).ToString();
        if (ServerConfig.GroupsOf(server, config).Any(group => GroupStarter.IsMemberAt(address, GroupSettings.Create(group, config)))
            || !Paths.IsFolder(server.DataFolder) || new JournalFolder(server.DataFolder, PhysicalDisk.Instance).FindFormat() is null)
            return;

        using var folder = DataFolder.Open(server.DataFolder, CancellationToken.None);
        if (folder.Replicas is [{ Member: var member }, ..])
        {
            throw new CommandException(
                ExitCode.Usage,
                $"{server.DataFolder} belongs to the member {member}, but --members does not list this node, {own}. Correct --members, "
                + $"--host or --peer-port, or pass --join-as {member}. To only forward requests, use an empty folder.");
        }
    }
}
