using System.Globalization;
using Akka.Actor;

namespace Akka.Smr.Coordination.Etcd.Members;

/// <summary>Tells other nodes where this one serves etcd's clients, so that clients can ask any node for all of them.</summary>
internal sealed class ClientUrlAdvertiser(string place) : UntypedActor
{
    private const string Name = "smr-etcd";
    private const string Question = "where";

    // One that serves nobody does not answer, and holds the list up for so long.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    /// <summary>Puts one up.</summary>
    /// <param name="system">The node's.</param>
    /// <param name="listening">Where it listens. For all of its addresses the one is told that other nodes have for it.</param>
    public static void PutUp(ExtendedActorSystem system, Uri listening)
    {
        var host = listening.Host is "0.0.0.0" or "[::]" && system.Provider.DefaultAddress.Host is { } known ? known : listening.Host;
        var place = string.Create(CultureInfo.InvariantCulture, $"{listening.Scheme}://{host}:{listening.Port}");
        system.SystemActorOf(Props.Create(() => new ClientUrlAdvertiser(place)), Name);
    }

    /// <summary>Where a node serves etcd's clients; null if it does not, or can't say.</summary>
    public static async Task<string?> Read(ActorSystem system, string node, CancellationToken cancellationToken)
    {
        if (!Address.TryParse(node, out var address))
            return null;
        try
        {
            return await system.ActorSelection(new RootActorPath(address) / "system" / Name).Ask<string>(Question, Patience, cancellationToken).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    protected override void OnReceive(object message)
    {
        if (message is Question)
            Sender.Tell(place);
    }
}
