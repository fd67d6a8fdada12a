using System.Globalization;
using Akka.Actor;

namespace Akka.Shared.Listeners;

/// <summary>Reports this node's client URL to other nodes, so that any node can list the URLs of all members.</summary>
internal sealed class ClientUrlAdvertiser(string url) : UntypedActor
{
    private const string Request = "where";

    // A node without the listener does not reply, and delays the member list by this timeout.
    private static readonly TimeSpan AskTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Starts the advertiser, and returns the URL that it reports.</summary>
    /// <param name="system">The node's actor system.</param>
    /// <param name="name">The actor's name, which is the same on all nodes.</param>
    /// <param name="listening">The listen address. A wildcard host is replaced with the node's remoting host.</param>
    public static Uri Start(ExtendedActorSystem system, string name, Uri listening)
    {
        var host = listening.Host is "0.0.0.0" or "[::]" && system.Provider.DefaultAddress.Host is { } known ? known : listening.Host;
        var url = string.Create(CultureInfo.InvariantCulture, $"{listening.Scheme}://{host}:{listening.Port}");
        system.SystemActorOf(Props.Create(() => new ClientUrlAdvertiser(url)), name);
        return new Uri(url);
    }

    /// <summary>Returns a node's client URL; null if it has no server or does not reply.</summary>
    public static async Task<string?> Read(ActorSystem system, string name, string node, CancellationToken cancellationToken)
    {
        if (!Address.TryParse(node, out var address))
            return null;
        try
        {
            return await system.ActorSelection(new RootActorPath(address) / "system" / name)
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
