using Akka.Configuration;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>Two sites whose nodes restart with other settings. They start with a lease at t1. t2 is another third site.</summary>
internal sealed class Deployment
{
    public static readonly string[] Both = [.. East, .. West];

    private Deployment(SimulatedWorld world, string settings) => Ledger = new LeasedLedger(world, thirdSiteNodes: 2, node => $$"""
        akka.smr.site.lease { duration = 2 s, max-drift = 100 ms }
        akka.smr.site.cut-interval = 1 s
        {{LeaseAt(node == "t2" ? "t2" : "t1")}}
        {{(Both.Contains(node) ? settings : "")}}
        """);

    public LeasedLedger Ledger { get; }

    public SimulatedSites Sites => Ledger.Sites;

    public static string LeaseAt(params string[] nodes) => $"akka.smr.site.lease.members = {List(nodes)}\n";

    public static string WestIs(params string[] nodes) => $"akka.smr.site.nodes.west = {List(nodes)}\n";

    public static void Run(Action<Deployment> script, string settings = "", ulong seed = 1) =>
        SimulatedWorld.Run(seed, world => script(new Deployment(world, settings)));

    /// <summary>Restarts nodes with further settings, and gives the sites time to react.</summary>
    public void Deploy(string[] nodes, string settings, bool wiped = false, double seconds = 3)
    {
        foreach (var node in nodes.Select(name => Sites.World[name]))
        {
            if (node.State != NodeState.Down)
                node.Kill();
            if (wiped)
                node.Disk.Wipe();
            node.Reconfigure(ConfigurationFactory.ParseString(settings));
            Sites.Start(node.Name);
        }

        Sites.RunFor(seconds);
    }

    /// <summary>Removes <c>akka.smr.site</c> from a node's next start on. An override cannot remove the lists of nodes.</summary>
    public void RemoveSites(string name, string settings = "")
    {
        var node = Sites.World[name];
        for (var layer = node.Given; layer is not null; layer = layer.Fallback)
            layer.GetValue("akka.smr.site.nodes")?.GetObject().Items.Clear();
        node.Install($$"""
            akka.smr.site { name = "", initial-primary = "", lease.members = [] }
            {{settings}}
            """, Actor.Setup.ActorSystemSetup.Empty);
    }

    /// <summary>Separates some nodes from all others.</summary>
    public void CutOff(params string[] nodes) => Sites.World.Network.Across(nodes, [.. Both.Concat(Sites.Third).Except(nodes)]).Partition();

    public string Problems(string node = "w1") => string.Join("\n", Sites.Await(Sites.Site(node).Status()).Problems);

    /// <summary>Promotes west without the confirmation, and checks that east has stopped. Returns null, or the refusal.</summary>
    public string? TryPromote(string node = "w1")
    {
        try
        {
            Sites.Await(Sites.Site(node).Promote(new PromotionOptions()));
        }
        catch (SmrRejectedException refused)
        {
            return refused.Message;
        }

        var commands = East.Where(name => Sites.World[name].State == NodeState.Running)
            .Select(name => Ledger.Client(name).Execute<long>(new LeasedLedger.Add())).ToList();
        Assert.All(commands, command => Assert.False(Sites.Await(command).IsDone, "The old primary acknowledges commands."));
        Ledger.Serve(node);
        return null;
    }
}
