using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>A standby of a state on disk, with witnesses, with other code, and with damaged storage.</summary>
public sealed class StandbyVariantTests
{
    [Fact]
    public void State_on_disk_is_copied_followed_promoted_and_switched_back() => RunStopped(
        1,
        sites =>
        {
            sites.Machine = Props.Create<NotesOnDisk>();
            sites.Start(East);
            sites.Write("e1", 1, 60, padding: 500);
            sites.Start(West);
            sites.Write("e1", 61, 30, padding: 500);
            sites.AwaitNotes(West, Enumerable.Range(1, 90));
            sites.Crash(East);

            sites.Await(sites.Site("w2").Promote(Confirmed));
            sites.Write("w1", 91, 1);
            sites.Start(East);
            sites.AwaitRole(East, SiteRole.Halted);
            sites.Await(sites.Site("e1").Rejoin(discardLostCommands: true));
            sites.AwaitNotes(East, Enumerable.Range(1, 91));
            sites.Await(sites.Site("e1").SwitchOver());

            Assert.Equal(Enumerable.Range(1, 91), sites.Read("e2"));
        },
        $"{Alone}\nakka.smr.group {{ tables.overlay-bytes = 4 KiB, raft.trailing-entries = 0 }}");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Witness_of_the_standby_becomes_a_witness_of_the_group(bool promotes) => RunStopped(2, sites =>
    {
        sites.Witness = "w1";
        sites.Start([.. East, .. West]);
        sites.Write("e1", 1, 3);
        sites.AwaitNotes(["w2", "w3"], [1, 2, 3]);

        sites.Await(promotes ? sites.Site("w2").Promote(Confirmed) : sites.Site("w2").SwitchOver());

        sites.Write("w2", 4, 1);
        Assert.Contains(sites.Await(sites["w2"].Status()).Members, static member => member is { Name: "w1", Kind: "witness" });
        sites.Crash("w3");
        Assert.Equal([1, 2, 3, 4], sites.Read("w2"));
    });

    [Fact]
    public void Standby_whose_code_computes_other_results_reports_that_and_can_take_the_state_of_the_primary() => RunStopped(3, sites =>
    {
        sites.Start([.. East, "w1", "w2"]);
        sites.Machine = Props.Create<Miscounting>();
        sites.Start("w3");
        sites.Write("e1", 1, 3);

        sites.AwaitStatus("w1", static status => status.Problems.Any(
            static problem =>
                problem.StartsWith("The replica of notes on w3: The replica has stopped applying", StringComparison.Ordinal)));
        sites.AwaitNotes(["w1", "w2"], [1, 2, 3]);
        Assert.True(sites.Await(sites["w3"].ReplaceDivergedState(new GroupMember("w3", SimulatedGroup.AddressOf("w3"), ""))).IsDone);

        sites.AwaitNotes(["w3"], [1, 2, 3]);
    });

    [Fact]
    public void Wiped_node_of_the_standby_copies_everything_again() => Run(4, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitNotes(West, [1, 2, 3]);

        sites.Wipe("w1");
        sites.Start("w1");
        sites.Write("e1", 4, 1);

        sites.AwaitNotes(West, [1, 2, 3, 4]);
    });

    [Fact]
    public void Node_that_was_down_during_a_switch_over_follows_when_it_returns() => Run(5, sites =>
    {
        sites.Write("e1", 1, 2);
        sites.AwaitNotes([.. East, .. West], [1, 2]);
        sites.Crash("e3");
        sites.Await(sites.Site("w1").SwitchOver());
        sites.Write("w1", 3, 1);

        sites.Start("e3");

        sites.AwaitNotes(East, [1, 2, 3]);
        sites.Await(sites.Site("e3").SwitchOver());
        Assert.Equal(East, sites.Await(sites["e3"].Status()).Members.Select(static member => member.Name).Order());
    });

    [Fact]
    public void Node_that_was_down_during_a_promotion_joins_the_new_primary() => Run(6, sites =>
    {
        sites.Write("e1", 1, 2);
        sites.AwaitNotes(West, [1, 2]);
        sites.Crash([.. East, "w3"]);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Write("w1", 3, 1);

        sites.Start("w3");
        sites.AwaitRole(["w3"], SiteRole.Primary);
        sites.Until(() => sites["w1"].AddMember("w3", SimulatedGroup.AddressOf("w3")), static result => result.IsDone);

        sites.AwaitNotes(West, [1, 2, 3]);
    });

    private sealed class NotesOnDisk : TableStateMachine
    {
        public NotesOnDisk()
        {
            var notes = Table<int, string>("notes");
            Command<Note>(note => (notes[note.Number] = note.Padding).Length);
            Query<GetNotes>(_ => notes.Range(1000).Select(static row => row.Key).ToArray());
        }
    }

    private sealed class Miscounting : StateMachineActor<System.Collections.Immutable.ImmutableList<Note>>
    {
        public Miscounting()
            : base([])
        {
            Command<Note>(static (notes, note) => (notes.Add(note), -1));
            Query<GetNotes>(static (notes, _) => notes.Select(static note => note.Number).ToArray());
            Snapshot<Note>(static notes => notes, [], static (notes, note) => notes.Add(note));
        }
    }
}
