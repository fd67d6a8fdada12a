using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>Inspects the third site's group.</summary>
internal static class ThirdSite
{
    public static SmrClient Client(SimulatedSites sites) => Smr.Get(sites.World["t1"].System).Client("site-lease");

    /// <summary>Returns the state of t1's replica. It runs the simulation, so it must not be called from a condition.</summary>
    public static LeaseState Read(SimulatedSites sites) =>
        sites.Await(Client(sites).Query<LeaseState>(new GetLeaseState(), ReadConsistency.Local)).Value ?? new LeaseState();

    public static void Await(SimulatedSites sites, Func<LeaseState, bool> condition)
    {
        for (var end = sites.World.Now + TimeSpan.FromMinutes(1); !condition(Read(sites));)
        {
            Xunit.Assert.True(sites.World.Now < end, $"The third site has {Read(sites)}.");
            sites.RunFor(0.1);
        }
    }
}
