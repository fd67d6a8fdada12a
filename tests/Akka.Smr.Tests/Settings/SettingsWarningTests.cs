using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Node;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Settings that are valid but probably unintended get a warning that names them.</summary>
public sealed class SettingsWarningTests() : ActorSystemTest(Settings)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static readonly Config Settings = ConfigurationFactory.ParseString("""
        akka.loglevel = WARNING
        akka.scheduler.implementation = "Akka.Smr.Tests.Groups.ManualScheduler, Akka.Smr.Tests"
        akka.smr {
          pulse-timeout = 2000
          hand-over-timeout = 5
          group { raft.sleep-after = 0, trim-records = 500, max-batch-bytes = 4096 }
          groups { Accounts.request-timeout = 5000, "a.b".retry-interval = 100, started.request-timeout = 5 s }
          regions { Orders.shards = 2, carts.shards = 2 }
        }
        """);

    [Fact]
    public void Nonzero_durations_without_a_unit_are_reported()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        Smr.Get(Sys);

        Assert.Equal(
            [
                "akka.smr.groups.\"a.b\".retry-interval = 100", "akka.smr.groups.Accounts.request-timeout = 5000",
                "akka.smr.hand-over-timeout = 5", "akka.smr.pulse-timeout = 2000",
            ],
            Warnings().Select(warning => warning.Split(" has no unit")[0]).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Sections_of_groups_and_regions_that_have_not_started_after_a_minute_are_reported()
    {
        var guardian = Sys.ActorOf(SmrGuardian.Props(new SmrSettings()));
        foreach (var name in (string[])["started", "accounts", "carts.0"])
            guardian.Tell(new GroupStarted(new GroupSettings { Name = name }, null, ActorRefs.Nobody));
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        Advance(59);
        Assert.Empty(Warnings());
        Advance(2);
        Assert.Equal(
            ["akka.smr.groups.Accounts", "akka.smr.regions.Orders", "akka.smr.groups.\"a.b\""],
            Warnings().Select(warning => warning.Split(" is configured, but")[0]));

        void Advance(int seconds)
        {
            Drain();
            ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromSeconds(seconds));
            Drain();
        }

        void Drain()
        {
            guardian.Tell(new Identify(0), TestActor);
            var earlier = new List<object>();
            while (ExpectMsg<object>(WaitTimeout) is not ActorIdentity and var message)
                earlier.Add(message);
            earlier.ForEach(message => TestActor.Tell(message));
        }
    }

    [Fact]
    public void A_group_without_members_names_the_section_that_differs_in_case()
    {
        var error = Assert.Throws<ConfigurationException>(() => Smr.Get(Sys).StartProxy("accounts"));
        Assert.Contains("akka.smr.groups.Accounts does not apply to \"accounts\" because names are case-sensitive", error.Message);
    }

    private List<string> Warnings()
    {
        TestActor.Tell("end");
        var warnings = new List<string>();
        while (ExpectMsg<object>(WaitTimeout) is Warning warning)
            warnings.Add($"{warning.Message}");
        return warnings;
    }
}
