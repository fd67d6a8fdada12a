using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Akka.Smr.TestKit.Scenarios.Sites;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Clones.CloneWorld;

namespace Akka.Smr.TestKit.Scenarios.Clones;

/// <summary>Tests clusters that start on copies of the volumes of another, with member lists of their own.</summary>
[Hazard(100)]
public sealed class ClonedClusterTests
{
    [Fact]
    public void Clone_of_a_running_group_stops_and_leaves_its_source_alone() => Run(1, clones =>
    {
        clones.Clone(Staging);
        var term = clones.Status("p1").Term;
        foreach (var machine in Staging)
        {
            clones.Start(Staging, machine);
            Assert.False(clones.TryWrite(machine, 100));

            var status = clones.AwaitStoppedAsCopy(machine);
            Assert.Contains(AddressOf(machine), status.Fault, StringComparison.Ordinal);
            Assert.Empty(status.Members);
        }

        Assert.Equal([1, 2, 3], clones.Read("p1"));
        clones.AssertGroupOf(Production);
        Assert.Equal(term, clones.Status("p1").Term);
        clones.Kill(Staging);
        clones.AwaitStatus("p1", static status => status.CopyWarning is null);
    });

    [Fact]
    public void Clone_does_not_replace_a_member_that_is_down_if_its_list_names_another_copy() => Run(2, clones =>
    {
        clones.Clone(Staging);
        clones.Kill("p1");

        clones.Start(Staging, Staging);

        Assert.False(clones.TryWrite("s1", 100));
        Assert.Contains("part of a clone", clones.AwaitStoppedAsCopy("s1").Fault, StringComparison.Ordinal);
        clones.Start(Production, "p1");
        Assert.Equal([1, 2, 3], clones.Read("p1"));
        clones.AssertGroupOf(Production);
    });

    [Fact]
    public void Lone_copy_whose_source_becomes_reachable_stops_before_its_proxy_finds_the_source() => Run(3, clones =>
    {
        clones.Clone("s1");
        var cut = clones.Partition("s1", Production);
        clones.Start(Staging, "s1");
        clones.World.RunFor(Settling);
        var pending = clones["s1"].Execute<int>(new Note(100));

        cut.Heal();

        Assert.False(clones.Await(pending).IsDone);
        clones.AwaitStoppedAsCopy("s1");
        Assert.False(clones.TryWrite("s1", 101));
        Assert.Equal([1, 2, 3], clones.Read("p1"));
        clones.AssertGroupOf(Production);
    });

    [Fact]
    public void Clone_that_started_in_isolation_and_its_source_stay_apart_despite_a_member_that_its_list_omits() => Run(4, clones =>
    {
        clones.Start(Production, "p4");
        clones.Until(() => clones["p1"].AddMember("n4", AddressOf("p4")), static result => result.IsDone);
        clones.World.RunFor(TimeSpan.FromSeconds(2));
        clones.Clone(Staging);
        var cut = clones.World.Network.Across(Staging, [.. Production, "p4"]).Partition();
        clones.Start(Staging, Staging);
        clones.Write("s1", 100);
        Array.ForEach(Staging, machine => clones.AwaitMember(machine, machine));

        cut.Heal();
        clones.World.RunFor(Settling);

        // The clone has quiesced, and sends nothing to p4 until it gets a request.
        clones.Write("s2", 101);
        clones.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.NotNull(clones.Status("p4").CopyWarning);
        clones.Write("p4", 4);
        Assert.Equal([1, 2, 3, 100, 101], clones.Read("s1"));

        // Without a majority, the clone's proxies try every address that they know.
        clones.Kill("s2", "s3");
        clones.World.RunFor(Settling);
        Assert.False(clones.TryWrite("s1", 102));
        Assert.Equal([1, 2, 3, 4], clones.Read("p4"));
        clones.AssertGroupOf([.. Production, "p4"]);
    });

    [Fact]
    public void Restarted_clone_leads_neither_proxies_nor_new_members_to_a_member_that_its_list_omits() => Run(8, clones =>
    {
        clones.Start(Production, "p4");
        clones.Until(() => clones["p1"].AddMember("n4", AddressOf("p4")), static result => result.IsDone);
        clones.World.RunFor(TimeSpan.FromSeconds(2));
        clones.Clone(Staging);
        var cut = clones.World.Network.Across(Staging, [.. Production, "p4"]).Partition();
        for (var start = 0; start < 3; start++)
        {
            if (start > 0)
                clones.Kill(Staging);
            clones.Start(Staging, Staging);
            clones.Write("s1", 100 + start);
            Array.ForEach(Staging, machine => clones.AwaitMember(machine, machine));
            clones.World.RunFor(TimeSpan.FromSeconds(2));
        }

        clones.Start(Staging, "t5");
        var refused = clones.Await(clones["s1"].AddMember("n5", AddressOf("t5")));
        Assert.Contains("has not heard from n4", refused.Detail, StringComparison.Ordinal);
        clones.Kill("t5");

        cut.Heal();
        clones.StartProxy(Staging, "s5");
        clones.Write("s5", 103);
        Assert.Equal([1, 2, 3, 100, 101, 102, 103], clones.Read("s1"));

        // Without a leader, the proxy tries every address that it knows.
        clones.Kill(Staging);
        Assert.All([104, 105, 106], number => Assert.False(clones.TryWrite("s5", number)));
        Assert.Equal([1, 2, 3], clones.Read("p4"));
        clones.AssertGroupOf([.. Production, "p4"]);
    });

    [Fact]
    public void New_member_of_a_clone_leads_no_proxy_to_the_addresses_at_the_start_of_its_log() => Run(1, clones =>
    {
        for (var i = 0; i < 60; i++)
            clones.Await(clones["p1"].Execute<int>(new Note(0, new string('x', 50_000))));
        var cut = clones.World.Network.Across(Staging, Production).Partition();
        clones.Clone(Staging);
        clones.Start(Staging, Staging);
        clones.World.RunFor(Settling);
        cut.Heal();
        clones.World.Network.Around("t5").Delay(Latency.Of(TimeSpan.FromMilliseconds(200)));
        clones.Start(Staging, "t5");
        _ = clones["s1"].AddMember("n5", AddressOf("t5"));
        clones.AwaitMember("t5", "p1");
        clones.World.RunFor(TimeSpan.FromMilliseconds(20));

        clones.Kill([.. Staging, "t5"]);
        clones.Start(Staging, "t5");

        Assert.All([100, 101], number => Assert.False(clones.TryWrite("t5", number)));
    });

    [Fact]
    public void Clone_of_a_standby_does_not_follow_the_primary_of_its_source() => SiteWorld.Run(5, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitNotes(SiteWorld.West, [1, 2, 3]);
        var own = ConfigurationFactory.ParseString($$"""
            akka.smr {
              node-name = w1
              group.members = ["w1={{AddressOf("s1")}}"]
              site {
                name = west
                initial-primary = east
                nodes { east = ["e1={{AddressOf("s9")}}"], west = ["w1={{AddressOf("s1")}}"] }
              }
            }
            """);
        var clone = sites.World.AddNode("s1", own.WithFallback(SimulatedGroup.NodeSettings));
        sites.World["w1"].Disk.CloneOnto(clone.Disk);
        Smr.Get(clone.Start()).Start(SiteWorld.Notes, Props.Create<Notebook>());

        var index = sites.Write("e1", 4, 1);
        sites.World.RunFor(Settling);

        Assert.InRange(sites.Await(sites["s1"].Status()).LastLogIndex, 1, index - 1);
    });

    [Fact]
    public void All_members_move_at_once_if_their_old_addresses_are_silent() => Run(6, clones =>
    {
        Array.ForEach(Production, machine => clones.World[machine].Crash());
        clones.Clone(Staging);

        clones.Start(Staging, Staging);

        clones.Write("s1", 4);
        clones.World.RunFor(Settling);
        clones.AssertGroupOf(Staging);
        Assert.Equal([1, 2, 3, 4], clones.Read("s3"));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Members_move_one_by_one_with_the_final_list_or_with_a_stale_one(bool isFinal) => Run(7, clones =>
    {
        foreach (var (from, to) in Production.Zip(Staging).Take(isFinal ? 3 : 2))
        {
            clones.Kill(from);
            clones.Clone(to);
            clones.Start(isFinal ? Staging : [.. Production.Select(machine => machine == from ? to : machine)], to);
            clones.Write(to, 10 + to[1]);
            clones.AwaitMember(to, to);
        }

        clones.World.RunFor(Settling);
        clones.AssertGroupOf(isFinal ? Staging : ["s1", "s2", "p3"]);
        Assert.Null(clones.Status("s1").CopyWarning);
    });
}
