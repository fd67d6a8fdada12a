using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>The processes of one system: a primary of three nodes, and optionally a standby of one node after a delayed link.</summary>
internal sealed class Sites : IDisposable
{
    private const int LowestPriority = 19;

    private readonly List<Deployment> _deployments = [];
    private readonly DelayedLink _link;
    private long _lastMarker;

    private Sites(TimeSpan oneWay) => _link = new DelayedLink(oneWay);

    public IReadOnlyList<NodeProcess> Primary => _deployments[0].Nodes;

    /// <summary>The standby's node; null if there is none, or if it was stopped.</summary>
    public NodeProcess? Standby { get; private set; }

    /// <summary>The running nodes of both sites.</summary>
    public IReadOnlyList<NodeProcess> Nodes => Standby is null ? Primary : [.. Primary, Standby];

    public LinkCounts Link => _link.Counts;

    /// <summary>Starts the nodes, and waits until a write has reached all sites.</summary>
    /// <param name="options">The options of the verb.</param>
    /// <param name="roundTrip">The round trip to the standby; null for a primary without <c>akka.smr.site</c>.</param>
    public static async Task<Sites> Start(Options options, TimeSpan? roundTrip)
    {
        var sites = new Sites((roundTrip ?? TimeSpan.Zero) / 2);
        try
        {
            await sites.StartNodes(options, hasStandby: roundTrip is not null);
            await sites.AwaitStandby();
            return sites;
        }
        catch
        {
            sites.Dispose();
            throw;
        }
    }

    /// <summary>Writes the next marker at the primary. Returns its number and the time of its acknowledgement.</summary>
    public async Task<(long Number, long At)> WriteMarker()
    {
        var number = ++_lastMarker;
        return (number, await Primary[0].Ask<long>(new NodeRequest(Verb.WriteMarker) { Marker = number }));
    }

    /// <summary>Returns the time at which a local read at the standby has found the marker; null without a standby.</summary>
    public async Task<long?> AwaitMarker(long number) =>
        Standby is null ? null : await Standby.Ask<long>(new NodeRequest(Verb.AwaitMarker) { Marker = number });

    /// <summary>Waits until the standby has applied all writes that were acknowledged. It applies only cuts across all shards.</summary>
    public async Task AwaitStandby() => await AwaitMarker((await WriteMarker()).Number);

    /// <summary>Returns the sums of the <see cref="NodeCounters"/> of the primary's nodes.</summary>
    public async Task<Dictionary<string, long>> Counters()
    {
        var all = await Task.WhenAll(Primary.Select(static node => node.Ask<Dictionary<string, long>>(new NodeRequest(Verb.Counters))));
        return all[0].Keys.ToDictionary(static name => name, name => all.Sum(node => node[name]));
    }

    /// <summary>Gives all threads of the standby the lowest priority. Only a privileged process could raise it again.</summary>
    public async Task LowerStandbyPriority()
    {
        using var standby = Process.GetProcessById(Standby!.Id);

        // Linux has a priority for each thread, which new threads inherit. Threads may start and end while renice runs.
        for (var attempt = 0; attempt < 5; attempt++)
        {
            standby.Refresh();
            var threads = standby.Threads.Cast<ProcessThread>().Where(static thread => thread.CurrentPriority != LowestPriority).ToList();
            if (threads.Count == 0)
                return;
            await new ProcessLauncher("renice", [Text(LowestPriority), "-p", .. threads.Select(static thread => Text(thread.Id))]).Run();
        }

        throw new InvalidOperationException("renice has not lowered the standby's priority. Pass --control-runs 0 to omit the controls.");
    }

    public async Task StopStandby()
    {
        await Standby!.Kill();
        Standby = null;
    }

    public void Dispose()
    {
        foreach (var deployment in _deployments)
            deployment.Dispose();
        _link.Dispose();
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static string ListOf((string Name, int Port)[] nodes) =>
        $"[{string.Join(", ", nodes.Select(static node => $"\"{node.Name}={NodeOptions.AddressAt(node.Port)}\""))}]";

    private async Task StartNodes(Options options, bool hasStandby)
    {
        var (east, west) = (Deployment.NewPeers("n", 3), Deployment.NewPeers("s", 1));
        string[] common =
            [.. NodeConfiguration.Journal("log"), NodeOptions.WithShards(3), NodeConfiguration.FixedShards, .. options.Settings("with")];
        if (!hasStandby)
        {
            await Add(east, LinkTransport.Settings([]));
            return;
        }

        var (toEast, toWest) = (RoutesTo(east), RoutesTo(west));
        var sites = $"akka.smr.site {{ initial-primary = east, nodes.east = {ListOf(east)}, nodes.west = {ListOf(west)} }}";
        var oneReplica = $"akka.smr.regions.{NodeConfiguration.Region}.replicas = 1";
        await Add(east, [sites, "akka.smr.site { name = east, bootstrap-alone = on }", .. LinkTransport.Settings(toWest)]);
        await Add(west, [sites, "akka.smr.site.name = west", oneReplica, .. LinkTransport.Settings(toEast)]);
        Standby = _deployments[1].Nodes[0];

        // The link opens last. If it accepted a connection for a node that is not up, Akka.Remote would wait for its handshake timeout.
        toEast.ForEach(route => _link.Expose(route.Link, route.Node, isStandby: false));
        toWest.ForEach(route => _link.Expose(route.Link, route.Node, isStandby: true));

        async Task Add((string, int)[] peers, string[] settings) =>
            _deployments.Add(await Deployment.Start(build: null, NodeKind.Orders, options.Folder, peers, [.. settings, .. common]));

        static List<(int Node, int Link)> RoutesTo((string Name, int Port)[] nodes) =>
            [.. nodes.Select(static node => node.Port).Zip(FreePorts.Take(nodes.Length))];
    }
}
