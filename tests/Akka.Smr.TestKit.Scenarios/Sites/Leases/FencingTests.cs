using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>The old primary keeps running, or returns, after the standby was promoted.</summary>
[Trait("Category", "Slow")]
public sealed class FencingTests
{
    private static readonly string[] AllKinds = ["command", "effect", "lease read", "message", "read"];

    public static TheoryData<ulong> Seeds => [.. Soak.Range(regular: 3, soak: 200)];

    [Fact]
    public void Without_a_lease_the_old_site_serves_until_it_meets_the_new_one_and_then_halts() => SimulatedWorld.Run(1, world =>
    {
        var ledger = new LeasedLedger(world, thirdSiteNodes: 0);
        var sites = ledger.Sites;
        ledger.Load(East);
        world.Network.Across(East, West).Partition();
        var refused = Assert.Throws<SmrRejectedException>(() => sites.Await(sites.Site("w1").Promote(new PromotionOptions())));
        Assert.Contains("OtherSiteIsStopped", refused.Message, StringComparison.Ordinal);

        sites.Promote();
        var promotedAt = world.Now;
        sites.RunFor(2);
        Assert.Equal(AllKinds, ledger.KindsAfter(promotedAt, East));

        world.Network.All.Heal();
        sites.AwaitRoles(SiteRole.Halted, SiteRole.Primary);
        sites.RunFor(0.1);
        var haltedAt = world.Now;
        sites.RunFor(3);
        Assert.Empty(ledger.KindsAfter(haltedAt, East));
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Under_a_lease_the_old_site_has_no_output_once_the_promotion_has_waited(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var ledger = new LeasedLedger(world, thirdSiteNodes: seed % 2 == 0 ? 3 : 1);
        var (sites, random) = (ledger.Sites, world.RandomOf("faults"));
        sites.RunFor(14);
        ledger.Load(East);

        // The clocks differ by 4.8% in the unsafe direction, and max-drift is 5% of the duration.
        foreach (var node in world.Nodes)
            node.Clock.Drift(East.Contains(node.Name) ? -24_000 : 24_000);
        world.Network.Across(East, West).Partition();
        var cutAt = world.Now;
        world.RunFor(random.Next(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(12)));
        Assert.Equal(AllKinds, ledger.KindsAfter(cutAt, East));

        // The old site renews its lease until just before the third site has the promotion, and does not hear of it.
        var progress = new Steps();
        var promotion = sites.Site(random.Pick(West)).Promote(new PromotionOptions(), progress);
        sites.Until(() => West.Any(node => sites.Site(node).Role == SiteRole.Promoting) || promotion.IsCompleted);
        world.Network.Across(East, sites.Third).Partition();
        sites.Until(() => progress.IsWaiting || promotion.IsCompleted);
        world[random.Pick(East)].Clock.Jump(TimeSpan.FromHours(-1));
        var paused = world[random.Pick(East)];
        world.After(random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(6)), "pause", paused.Pause);
        if (seed % 3 == 0)
        {
            world["t1"].Crash();
            sites.Start("t1");
        }

        sites.Until(() => progress.HasWaited || promotion.IsCompleted);
        var fencedAt = world.Now;
        sites.Await(promotion);
        ledger.Serve("w2");
        paused.Resume();
        sites.RunFor(5);
        Assert.Contains(East, node => sites.Site(node).Role == SiteRole.Primary);

        // The third site alone halts it.
        world.Network.Across(East, sites.Third).Heal();
        sites.AwaitRoles(SiteRole.Halted, SiteRole.Primary);
        sites.RunFor(1);
        Assert.Empty(ledger.KindsAfter(fencedAt, East));
    });

    [Fact]
    public void Reply_that_waits_in_a_paused_process_during_the_promotion_becomes_an_unknown_outcome() => SimulatedWorld.Run(1, world =>
    {
        // Neither the request nor the connection times out during the pause.
        var ledger = new LeasedLedger(world, thirdSiteNodes: 1, static _ => """
            akka.smr.site.lease.duration = 3 s
            akka.smr.groups.ledger.request-timeout = 30 s
            akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 25 s
            """);
        var sites = ledger.Sites;
        var leader = sites.Await(ledger.Client("e1").Status()).Leader!;
        var caller = East.First(node => node != leader);
        ledger.Serve(caller);
        sites.RunFor(2);
        var before = ledger.Read(leader).Value;
        world.Network.Across(East, West, sites.Third).Partition();
        world.Network.Across(West, sites.Third).Heal();
        world.Network.OneWay(leader, caller).Delay(Latency.Of(TimeSpan.FromMilliseconds(100)));

        var command = ledger.Client(caller).Execute<long>(new LeasedLedger.Add());
        sites.RunFor(0.05);
        world[caller].Pause();
        Assert.Equal(before + 1, ledger.Read(leader).Value);
        sites.Await(sites.Site("w1").Promote(new PromotionOptions()));
        world[caller].Resume();

        Assert.Equal(before, ledger.Read("w1").Value);
        Assert.Equal(SmrOutcome.Unknown, sites.Await(command).Outcome);
    });

    [Fact]
    public void Leader_withholds_the_reply_to_a_command_that_commits_after_its_lease_has_ended() => SimulatedWorld.Run(1, world =>
    {
        var ledger = new LeasedLedger(world, thirdSiteNodes: 1, static _ => """
            akka.smr.site.lease { duration = 1 s, max-drift = 50 ms }
            akka.smr.groups.ledger { journal-stall-timeout = 8 s, raft { election-timeout-min = 3 s, election-timeout-max = 3500 ms } }
            """);
        var sites = ledger.Sites;

        // A client outside both sites has no lease of its own.
        var client = world.AddNode("client", Configuration.ConfigurationFactory.ParseString(
            $"akka.smr.groups.ledger.members = [{string.Join(", ", East.Select(static node => $"\"{node}=akka.tcp://sim@{node}:2552\""))}]")
            .WithFallback(SimulatedGroup.NodeSettings));
        Smr.Get(client.Start()).StartProxy(LeasedLedger.Group);
        ledger.Serve("client");
        var before = ledger.Read("client").Value;
        world.Network.Across(East, West, sites.Third).Partition();
        world.Network.Across(["e1"], ["e2"], ["e3"]).Partition();

        var command = ledger.Client("client").Execute<long>(new LeasedLedger.Add());
        sites.RunFor(1.2);
        world.Network.Across(["e1"], ["e2"], ["e3"]).Heal();

        Assert.Equal(SmrOutcome.Unknown, sites.Await(command).Outcome);
        Assert.StartsWith("The site's lease", sites.Await(command).Detail, StringComparison.Ordinal);
        Assert.Equal(before + 1, ledger.Read("client", ReadConsistency.Local).Value);
        Assert.Equal(SmrRejection.Unavailable, ledger.Read("client").Rejection);
    });

    [Fact]
    public void Wiped_third_site_does_not_revive_the_old_site_while_the_new_primary_reaches_it() => SimulatedWorld.Run(1, world =>
    {
        var ledger = new LeasedLedger(world, thirdSiteNodes: 1);
        var sites = ledger.Sites;
        ledger.Load("e1");
        world.Network.Across(East, West, sites.Third).Partition();
        world.Network.Across(West, sites.Third).Heal();
        sites.Await(sites.Site("w1").Promote(new PromotionOptions()));
        var promotedAt = world.Now;

        // The old site finds the empty group first. It restarts, so it does not remember the earlier state.
        sites.Crash([.. East, "t1"]);
        world["t1"].Disk.Wipe();
        Array.ForEach(West, node => world[node].Pause());
        world.Network.Across(East, sites.Third).Heal();
        Array.ForEach([.. East, "t1"], sites.Start);
        ThirdSite.Await(sites, static state => state.Record?.Primary == "east");
        sites.RunFor(3);
        Array.ForEach(West, node => world[node].Resume());

        sites.AwaitRoles(SiteRole.Halted, SiteRole.Primary);
        Assert.Empty(ledger.KindsAfter(promotedAt, East));
    });

    [Fact]
    public void Standby_node_grants_no_lease_once_it_has_stored_the_promotion_even_after_a_restart() => SimulatedWorld.Run(1, world =>
    {
        var sites = new LeasedLedger(world, thirdSiteNodes: 1).Sites;
        var grants = new List<object>();
        var requester = world["t1"].System.ActorOf(Props.Create(() => new Requester(grants)));
        Request();
        Assert.Equal([new LeaseGrant(1, 2, TimeSpan.FromSeconds(9.5))], grants);

        sites.Crash(East);
        _ = sites.Site("w1").Promote(new PromotionOptions());
        sites.Until(() => sites.Site("w2").Role == SiteRole.Promoting);
        Request();
        world["w2"].Kill();
        sites.Start("w2");
        Request();
        Request();
        Assert.Single(grants);

        void Request()
        {
            world["t1"].System.ActorSelection("akka.tcp://sim@w2:2552/system/smr-site-lease")
                .Tell(new LeaseRequest(1, 2, "east", 0), requester);
            sites.RunFor(1);
        }
    });

    private sealed class Requester(List<object> replies) : UntypedActor
    {
        protected override void OnReceive(object message) => replies.Add(message);
    }

    private sealed class Steps : IProgress<string>
    {
        public bool IsWaiting { get; private set; }

        public bool HasWaited { get; private set; }

        public void Report(string value) =>
            (HasWaited, IsWaiting) = (IsWaiting, IsWaiting || value.Contains("for the lease", StringComparison.Ordinal));
    }
}
