using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Operations and reads that must be refused, because they would lose data or leave a site unable to work.</summary>
public sealed class RefusedOperationTests
{
    [Fact]
    public void Halted_site_is_not_promoted_while_the_new_primary_runs() => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.AwaitRole(East, SiteRole.Halted);
        sites.Write("w1", 2, 1);

        var refusal = sites.Rejection(sites.Site("e1").Promote(Confirmed with { AcceptInconsistentCut = true }));

        Assert.Contains("west has replaced this site and is running", refusal, StringComparison.Ordinal);
        Assert.Equal([1, 2], sites.Read("w2"));
        sites.Crash(West);
        Assert.Contains("acknowledged since then would be lost", sites.Rejection(sites.Site("e1").Promote(Confirmed)),
            StringComparison.Ordinal);
    });

    [Fact]
    public void Standby_that_cannot_apply_the_log_is_not_promoted_until_it_has_the_code() => RunStopped(2, sites =>
    {
        sites.Start(East);
        sites.Machine = Props.Create<WithoutNotes>();
        sites.Start(West);
        sites.AwaitCaughtUp("w1");
        sites.Write("e1", 1, 1);
        sites.AwaitStatus("w1", static status => status.Problems.Count(
            static problem => problem.Contains(nameof(Note), StringComparison.Ordinal)) == West.Length);
        sites.Crash(East);

        Assert.Contains("No replica of notes can apply", sites.Rejection(sites.Site("w1").Promote(Confirmed)), StringComparison.Ordinal);

        Assert.Equal(SiteRole.Standby, sites.Site("w1").Role);
        sites.Crash(West);
        sites.Machine = Props.Create<Notebook>();
        sites.Start(West);
        sites.AwaitNotes(West, [1]);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        Assert.Equal([1], sites.Read("w2"));
    });

    [Fact]
    public void Site_with_a_group_of_another_origin_rejoins_only_after_a_wipe() => Run(3, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.BootstrapEastAgain();
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.AwaitRole(East, SiteRole.Halted);

        var refusal = sites.Rejection(sites.Site("e1").Rejoin(discardLostCommands: true));

        Assert.Contains("their own notes", refusal, StringComparison.Ordinal);
        Assert.Contains("To keep the data of east, stop all nodes of west, call SiteClient.Promote", refusal, StringComparison.Ordinal);
        sites.Wipe(East);
        sites.Start(East);
        sites.AwaitRole(East, SiteRole.Halted);
        sites.Await(sites.Site("e1").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(East, [1]);
    });

    [Fact]
    public void Switch_over_is_refused_while_the_primary_lacks_a_group_of_the_standby() => RunStopped(4, sites =>
    {
        sites.Start(East);
        sites.Groups = [Notes, Copies];
        sites.Start(West);
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);

        Assert.Contains("east does not run copies", sites.Rejection(sites.Site("w1").SwitchOver()), StringComparison.Ordinal);

        sites.Write("e1", 2, 1);
    });

    [Fact]
    public void Node_that_has_missed_the_promotion_answers_no_local_read_from_the_initial_state() => Run(5, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Crash([.. East, "w3"]);
        sites.Await(sites.Site("w1").Promote(Confirmed));

        sites.Start("w3");
        sites.World.RunFor(TimeSpan.FromSeconds(15));

        var result = sites.Await(sites["w3"].Query<int[]>(new GetNotes(), ReadConsistency.Local));
        Assert.True(!result.IsDone || result.Value is [1], $"The read returned {result}.");
    });

    private sealed class WithoutNotes : StateMachineActor<ImmutableList<Note>>
    {
        public WithoutNotes()
            : base([])
        {
            Command<StartCall>(static (notes, _) => (notes, 0));
            Snapshot<Note>(static notes => notes, [], static (notes, note) => notes.Add(note));
        }
    }
}
