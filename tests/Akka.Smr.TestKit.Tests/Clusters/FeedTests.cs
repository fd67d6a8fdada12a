using Akka.Configuration;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>
/// Tests published events on simulated nodes with faults. Every reader receives each event once and in order, and every replica stores all
/// events.
/// </summary>
public sealed class FeedTests
{
    private static readonly SimulatedClusterSettings Quiet = new() { Config = ConfigurationFactory.ParseString("akka.loglevel = ERROR") };

    private static int FewSeeds => Soak.Seeds(regular: 2, soak: 5);

    [Fact]
    public void Reader_of_a_heavily_trimmed_feed_never_misses_events_silently() => SimulatedCluster.Run<Newspaper>(FewSeeds, cluster =>
    {
        cluster.StartReaders(2);
        cluster.StartNemesis();
        cluster.StartClients(4, Next);
        cluster.RunFor(TimeSpan.FromSeconds(15));
        cluster.StopNemesis();
        cluster.Heal();
        cluster.RunFor(TimeSpan.FromSeconds(5));
        var status = cluster.Ask<int>(new CountPrinted());
        Assert.True(status > 100, $"{status} articles prove little.");
    }, Quiet with { Config = ConfigurationFactory.ParseString("akka.smr.group.feed.max-bytes = 128 KiB").WithFallback(Quiet.Config) });

    /// <summary>No other node has a copy of the events, so the log must not be compacted before its events are stored.</summary>
    [Fact]
    public void Single_node_keeps_all_events_on_a_faulty_disk() => SimulatedCluster.Run<Newspaper>(FewSeeds, cluster =>
    {
        cluster.StartReaders(1);
        cluster.StartNemesis(Troubles.Kills | Troubles.PowerCuts | Troubles.BadDisks);
        cluster.StartClients(4, Next);
        cluster.RunFor(TimeSpan.FromSeconds(15));
    }, Quiet with { Nodes = 1 });

    private static object Next(SeededRandom random) => random.Next(10) switch
    {
        0 => new CountPrinted(),
        1 => new Print(2, 100, Fails: "The press has stopped."),
        _ => new Print(random.Next(4), random.Next(5000)),
    };
}
