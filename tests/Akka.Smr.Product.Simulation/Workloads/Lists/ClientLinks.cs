namespace Akka.Smr.Product.Simulation.Workloads.Lists;

/// <summary>
/// Disturbs the links of a client node in the middle of a call. Random faults seldom hit those milliseconds. The servers are not affected.
/// </summary>
internal sealed class ClientLinks(ClientPool clients, TimeSpan interval)
{
    private TimeSpan _nextAt;

    /// <summary>Returns the primary's client node if a disturbance is due, and otherwise null.</summary>
    public Host? TakeTurn()
    {
        if (clients.Now < _nextAt || !clients.Random.Chance(0.3))
            return null;
        _nextAt = clients.Now + interval;
        return clients.Run.Hosts.FirstOrDefault(host => host is { IsClient: true, IsRunning: true } && host.Site == clients.Run.Primary);
    }

    /// <summary>Holds back the node's requests, or its replies, on all links or on one. They then arrive late, or are lost.</summary>
    public async Task Block(Host client, bool blocksReplies, double seconds, bool losesFrames, bool isPartial = false)
    {
        clients.Run.Note($"The {(blocksReplies ? "replies to" : "requests of")} {client} are blocked for {seconds} s.");
        var links = LinksOf(client, blocksReplies);

        // During a full stop, there is no server.
        links = isPartial && links.Count > 0 ? [clients.Random.Pick(links)] : links;
        links.ForEach(static link => link.Partition());
        await clients.Delay(TimeSpan.FromSeconds(seconds));
        links.ForEach(link => (losesFrames ? link.Reset() : link).Heal());
    }

    /// <summary>Delivers the node's last requests again once a call has ended, on new connections.</summary>
    public async Task Repeat(Host client, Func<Task> call)
    {
        var links = LinksOf(client, isInbound: false);
        links.ForEach(static link => link.Duplication(1));
        await Task.WhenAny(call(), clients.Delay(TimeSpan.FromMilliseconds(200)));
        await clients.Delay(TimeSpan.FromMilliseconds(30));
        clients.Run.Note($"The last requests of {client} will arrive again.");
        links.ForEach(static link => link.Reset().Duplication(0));
    }

    private List<Links> LinksOf(Host client, bool isInbound) =>
    [
        .. from server in clients.Run.Hosts
           where server != client && server.Site == client.Site
           let network = clients.Run.World.Network
           select isInbound ? network.OneWay(server.Name, client.Name) : network.OneWay(client.Name, server.Name),
    ];
}
