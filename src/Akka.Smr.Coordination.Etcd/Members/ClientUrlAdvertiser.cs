using System.Globalization;
using Akka.Actor;

namespace Akka.Smr.Coordination.Etcd.Members;

/// <summary>Reports this node's etcd client URL to other nodes, so that any node can list the URLs of all members.</summary>
internal sealed class ClientUrlAdvertiser(string url) : UntypedActor
{
    private const string Name = "smr-etcd";
    private const string Request = "where";

    // A node without an etcd server does not reply, and delays the member list by this timeout.
    private static readonly TimeSpan AskTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Starts the advertiser.</summary>
    /// <param name="system">The node's actor system.</param>
    /// <param name="listening">The listen address. A wildcard host is replaced with the node's remoting host.</param>
    public static void Start(ExtendedActorSystem system, Uri listening)
    {
        var host = listening.Host is "0.0.0.0" or "[::]" && system.Provider.DefaultAddress.Host is { } known ? known : listening.Host;
        var url = string.Create(CultureInfo.InvariantCulture, $"{listening.Scheme}://{host}:{listening.Port}");
        system.SystemActorOf(Props.Create(() => new ClientUrlAdvertiser(url)), Name);
    }

    /// <summary>Returns a node's etcd client URL; null if it has no server or does not reply.</summary>
    public static async Task<string?> Read(ActorSystem system, string node, CancellationToken cancellationToken)
    {
        if (!Address.TryParse(node, out var address))
            return null;
        try
        {
            return await system.ActorSelection(new RootActorPath(address) / "system" / Name)
                .Ask<string>(Request, AskTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    protected override void OnReceive(object message)
    {
        if (message is Request)
            Sender.Tell(url);
    }
}
