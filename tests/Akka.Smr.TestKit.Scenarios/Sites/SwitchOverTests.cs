using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Two running sites exchange their roles.</summary>
public sealed class SwitchOverTests
{
    [Fact]
    public void Switch_over_and_back_keeps_the_log_the_sessions_and_the_events() => Run(1, sites =>
    {
        var before = sites.Write("e1", 1, 3);
        sites.AwaitNotes(West, [1, 2, 3]);

        sites.Await(sites.Site("w2").SwitchOver());

        sites.AwaitRole(East, SiteRole.Standby);
        Assert.Equal(West, sites.Await(sites["w1"].Status()).Members.Select(static member => member.Name).Order());
        Assert.InRange(sites.Write("w1", 3, 2), before + 1, before + 30);
        sites.AwaitNotes([.. East, .. West], [1, 2, 3, 4]);
        Assert.Equal(SmrRejection.NotPrimary, sites.Await(sites["e1"].Execute<int>(new Note(9))).Rejection);

        sites.Await(sites.Site("e3").SwitchOver());

        sites.Write("e1", 4, 2);
        sites.AwaitNotes([.. East, .. West], [1, 2, 3, 4, 5]);
        var events = sites.Until(() => sites["w3"].ReadEvents(0), static events => events.Count == 5);
        Assert.Equal([1, 2, 3, 4, 5], events.Select(static published => published.Sequence));
    });

    [Fact]
    public void Switch_over_waits_for_a_cut_in_progress() => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(1)));
        var switchOver = sites.Site("w1").SwitchOver();

        // A cut of a group that does not exist keeps a node busy until its deadline.
        foreach (var system in East.Select(node => (ExtendedActorSystem)sites.World[node].System))
        {
            SiteActor.At(system, system.Provider.DefaultAddress.ToString())
                .Tell(CutRules.Request(SiteContext.Of(system).View.Record, null, []) with { Groups = ["absent"] });
        }

        sites.Await(switchOver);
        Assert.Equal([1], sites.Read("w1"));
    });

    [Fact]
    public void Switch_over_gets_its_turn_among_cuts_that_never_pause() => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        Array.ForEach(East, node => sites.World[node].System.ActorOf(Props.Create<EndlessCuts>()));

        sites.Await(sites.Site("w1").SwitchOver());

        Assert.Equal([1], sites.Read("w1"));
    });

    [Fact]
    public void Switch_over_waits_for_its_own_slow_cut() => Run(
        1,
        sites =>
        {
            sites.Write("e1", 1, 1);
            sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
            sites.World.Network.Across(["e1"], ["e2"], ["e3"]).Delay(Latency.Of(TimeSpan.FromMilliseconds(60)));
            sites.AwaitNotes(West, [1]);

            sites.Await(sites.Site("w1").SwitchOver());

            Assert.Equal([1], sites.Read("w1"));
        },
        "akka.smr.site { timeout = 300 ms, heartbeat-interval = 100 ms, cut-interval = 1 s }");

    [Fact]
    public void Command_that_waits_for_a_leader_is_rejected_once_its_site_hands_over() => Run(4, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        var leader = sites.Await(sites["e1"].Status()).Leader!;
        var late = East.First(node => node != leader);
        sites.Write(late, 2, 1);
        sites.Await(sites[late].Execute<int>(new Note(3)));
        sites.World[late].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(50));
        var switchOver = sites.Site("w1").SwitchOver();
        sites.AwaitRole([leader], SiteRole.HandingOver);
        Assert.Equal(SiteRole.Primary, sites.Site(late).Role);

        var result = sites.Await(sites[late].Execute<int>(new Note(4)));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotPrimary), (result.Outcome, result.Rejection));
        sites.Await(switchOver);
        Assert.Equal([1, 2, 3], sites.Read("w1"));
    });

    [Fact]
    public void Pending_effect_continues_at_the_new_primary_without_resume() => Run(2, sites =>
    {
        sites.Until(() => sites["e1"].Execute<int>(new StartCall(), "call", 1), static result => result.IsDone);
        sites.AwaitCaughtUp("w1");

        sites.Await(sites.Site("w1").SwitchOver());

        sites.World.RunUntil(() => West.Contains(sites.Calls[^1].Node), Long);
    });

    [Fact]
    public void Switch_over_is_refused_at_the_primary_without_the_primary_and_with_a_missing_replica() => Run(3, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);

        Assert.Contains("on a node of west", sites.Rejection(sites.Site("e1").SwitchOver()), StringComparison.Ordinal);
        sites.Crash("w3");
        Assert.Contains("Nothing has changed", sites.Rejection(sites.Site("w1").SwitchOver()), StringComparison.Ordinal);
        sites.Link.Partition();
        Assert.Contains("SiteClient.Promote instead", sites.Rejection(sites.Site("w1").SwitchOver()), StringComparison.Ordinal);

        sites.Write("e1", 2, 1);
    });

    /// <summary>The regular run takes every other combination, which includes each delay, and each remedy early and late.</summary>
    public static TheoryData<int, string> Interruptions()
    {
        var (cases, number) = (new TheoryData<int, string>(), 0);
        foreach (var milliseconds in new[] { 0, 250, 500, 800 })
        {
            foreach (var remedy in new[] { "repeat", "reverse", "promote" })
            {
                if (Soak.IsOn || number++ % 2 == 0)
                    cases.Add(milliseconds, remedy);
            }
        }

        return cases;
    }

    [Theory]
    [MemberData(nameof(Interruptions))]
    [Trait("Category", "Long")]
    public void Interrupted_switch_over_can_be_repeated_reversed_or_turned_into_a_promotion(int milliseconds, string remedy) => Run(
        (ulong)milliseconds,
        sites =>
        {
            sites.Write("e1", 1, 2);
            sites.Write("e1", 1, 2, group: Copies);
            sites.AwaitNotes(West, [1, 2], Copies);
            _ = sites.Site("w1").SwitchOver();
            sites.AwaitRole(["e1"], SiteRole.HandingOver);
            sites.World.RunFor(TimeSpan.FromMilliseconds(milliseconds));
            sites.Crash(remedy == "promote" ? [.. East, "w1"] : ["w1"]);
            sites.Start("w1");
            sites.World.RunFor(TimeSpan.FromSeconds(5));

            var primary = remedy == "reverse" ? "e2" : "w2";
            if (sites.Site(primary).Role != SiteRole.Primary)
                sites.Await(remedy == "promote" ? sites.Site(primary).Promote(Confirmed) : sites.Site(primary).SwitchOver());

            foreach (var group in sites.Groups)
            {
                sites.Write(primary, 3, 1, group: group);
                sites.AwaitNotes(remedy == "promote" ? West : [.. East, .. West], [1, 2, 3], group);
            }
        },
        "",
        Notes,
        Copies);

    /// <summary>Keeps its node busy with slow cuts, for as long as its site may take any.</summary>
    private sealed class EndlessCuts : UntypedActor
    {
        protected override void PreStart() => OnReceive(this);

        protected override void OnReceive(object message)
        {
            if (SiteContext.Of(Context.System).View is { Role: SiteRole.Primary or SiteRole.HandingOver, Record: var record }
                && message is not SiteReport { ProblemCode: ReasonCode.CutInProgress })
                Context.ActorSelection("/system/smr-site").Tell(CutRules.Request(record, null, []) with { Groups = ["absent"] });
        }
    }
}
