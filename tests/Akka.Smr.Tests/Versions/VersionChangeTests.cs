using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Versions;

/// <summary>
/// Tests a state machine with several versions on one replica. Each entry is run by the version that was active at its index.
/// </summary>
[Hazard(71)]
[Trait("Category", "Slow")]
public sealed class VersionChangeTests : MachineTest
{
    [Fact]
    public void Entries_are_run_by_the_version_active_at_their_index()
    {
        var purse = Start(Props.Create<SecondPurse>());
        Assert.Equal(new SumOf(10), purse.Reply(Script.Command(new Pay(10))));
        Assert.Equal(new SumOf(16), purse.Reply(Script.Command(new PayTwice(3))));

        var started = SwitchTo(2, purse);

        Assert.Equal((2, 2), (started.Version, started.Newest));
        Assert.Contains(started.Handled, type => type.TypeName.Contains(nameof(PayIn), StringComparison.Ordinal));
        Assert.DoesNotContain(started.Handled, type => type.TypeName.Contains(nameof(PayTwice), StringComparison.Ordinal));
        Assert.Equal(new SumOf(16), purse.Value(new GetSum()));
        Assert.Equal(new SumOf(25), purse.Reply(Script.Command(new Pay(10))));
        Assert.Equal(new SumOf(4), purse.Reply(Script.Command(new PayIn("SEK", 5))));
    }

    [Fact]
    public void Upgrade_passes_the_state_through_intermediate_versions()
    {
        var purse = Start(Props.Create<FourthPurse>());
        purse.Apply(Script.Command(new Pay(10)));
        SwitchTo(4, purse);
        Assert.Equal(new SumOf(10), purse.Value(new GetSum()));
    }

    [Fact]
    public void A_class_may_run_two_versions()
    {
        var purse = Start(Props.Create<ThirdPurse>());
        purse.Apply(Script.Command(new Pay(10)));
        SwitchTo(2, purse);
        Assert.Equal(new SumOf(19), purse.Reply(Script.Command(new Pay(10))));
        SwitchTo(3, purse);
        Assert.Equal(new SumOf(27), purse.Reply(Script.Command(new Pay(10))));

        var other = Start(Props.Create<ThirdPurse>());
        other.Tell(new ApplyEntries(Script.All.ToArray(), WantReplies: false));
        other.Probe.FishForMessage(message => message is EntriesApplied);
        Assert.Equal((purse.Value(new GetSum()), purse.Digest()), (other.Value(new GetSum()), other.Digest()));
    }

    [Fact]
    [Hazard(55)]
    public void Exception_after_a_version_change_rolls_back_to_the_upgraded_state()
    {
        var purse = Start(Props.Create<SecondPurse>());
        purse.Apply(Script.Command(new Pay(10)), Script.Command(new Spoil(1)), Script.Command(new Pay(5)));
        SwitchTo(2, purse);
        purse.Apply(Script.Command(new Spoil(1)));
        Assert.Equal(new SumOf(15), purse.Value(new GetSum()));
        purse.Apply(Script.Command(new Pay(3)), Script.Command(new Spoil(1)));
        Assert.Equal(new SumOf(17), purse.Value(new GetSum()));
    }

    [Fact]
    public void Timers_survive_a_version_change()
    {
        var purse = Start(Props.Create<SecondPurse>());
        purse.Apply(Script.Command(new IsOpen()));
        SwitchTo(2, purse);
        Assert.True((bool?)purse.Reply(Script.Command(new IsOpen())));
        Script.ClusterTime += TimeSpan.FromSeconds(10);
        purse.Apply(Script.Write(EntryKind.TimeDue, []));
        Assert.Equal(new SumOf(0), purse.Value(new GetSum()));
    }

    [Fact]
    public void Snapshots_record_their_version_and_version_one_keeps_the_original_format()
    {
        var purse = Start(Props.Create<SecondPurse>());
        purse.Apply(Script.Command(new Pay(10)));
        var (before, first) = (Script.All[^1].Id, purse.Capture(Script.All[^1].Id));
        Assert.Equal(1, first[0][sizeof(int)]);
        SwitchTo(2, purse);
        purse.Apply(Script.Command(new Pay(10)));
        var second = purse.Capture(Script.All[^1].Id);

        var old = Start(Props.Create<SecondPurse>());
        old.Restore(before, first);
        Assert.Equal(new SumOf(10), old.Value(new GetSum()));
        var other = Start(Props.Create<SecondPurse>());
        other.Tell(new RestoreSnapshot(MetaOf(Script.All[^1].Id, second.Sum(piece => piece.Length)), other.Self));
        other.Serve(Script.All[^1].Id, second);
        Assert.Equal(2, other.Probe.ExpectMsg<MachineStarted>().Version);
        other.Probe.ExpectMsg<EntriesApplied>();
        Assert.Equal((purse.Value(new GetSum()), purse.Digest()), (other.Value(new GetSum()), other.Digest()));
    }

    [Fact]
    public void Node_without_the_version_of_its_group_stops_with_an_error()
    {
        var purse = Start(Props.Create<FirstPurse>());
        purse.Tell(new ApplyEntries(new[] { Change(2) }, WantReplies: false));
        Assert.Equal(
            "the group runs version 2 of its state machine, but the code on this node supports only versions up to 1.",
            Assert.IsType<UnknownVersionException>(purse.ExpectFailed().Cause).Message);
    }

    [Fact]
    public void Code_without_the_active_version_can_only_bootstrap_a_new_group()
    {
        var bootstrapped = Create(Props.Create<NoUpgradePurse>());
        bootstrapped.Tell(new StartMachine(Settings));
        var waits = bootstrapped.Probe.ExpectMsg<MachineStarted>();
        Assert.Equal((null, 0, 3), (waits.Reader, waits.Handled.Count, waits.Newest));
        Assert.NotNull(SwitchTo(3, bootstrapped).Reader);
        Assert.Equal(new SumOf(101), bootstrapped.Reply(Script.Command(new Pay(1))));

        var joined = Create(Props.Create<NoUpgradePurse>());
        joined.Tell(new StartMachine(Settings));
        joined.Probe.ExpectMsg<MachineStarted>();
        joined.Tell(new ApplyEntries(new[] { new LogScript(Sys).Command(new Pay(1)) }, WantReplies: false));
        Assert.Contains("supports only versions from 3", joined.ExpectFailed().Cause.Message);
    }

    private Entry Change(int version) => Script.Write(EntryKind.MachineVersion, VersionChange.Encode(version));

    private MachineStarted SwitchTo(int version, Replica purse)
    {
        purse.Tell(new ApplyEntries(new[] { Change(version) }, WantReplies: false));
        var started = purse.Probe.ExpectMsg<MachineStarted>();
        purse.Probe.ExpectMsg<EntriesApplied>();
        return started;
    }
}
