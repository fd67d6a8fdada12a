using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Erasures.GuestRegion;

namespace Akka.Smr.Aggregates.Tests.Erasures;

/// <summary>Erases and purges aggregates in a region without a history.</summary>
[Trait("Clock", "Virtual")]
[Hazard(108)]
public sealed class ErasureTests
{
    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Purge_removes_all_lives_of_an_id_from_every_shard_and_keeps_all_other_events(string state) => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, $"state = {state}").Start().Fill(chunks: 2);
        region.Send("jane", new Leave());
        var metadata = new Dictionary<string, string> { ["user"] = Secret };
        region.Send("jane", new Note(Secret), new AggregateCallOptions { Key = "key", Metadata = metadata });
        region.Region.RunAdmin(static admin => admin.Split(1));
        region.Region.Until(static plan => plan is { Handovers: [], IsMoving: false }, Long);
        region.Region.RunAdmin(static admin => admin.Merge(1, into: 2));
        region.Region.Until(static plan => plan is { Handovers: [], IsMoving: false }, Long);
        region.Send("jane", new Note(Secret));
        region.Send("jane", new Remind(Secret));
        region.Erase("jane");
        region.Send("jane", new Note("another Jane"));
        Assert.Equal(region.Region.Nodes, region.NodesWithSecret());

        var report = region.Purge();

        Assert.Empty(report.Remaining);
        Assert.Empty(region.NodesWithSecret());
        region.Region.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(10));
        var events = region.Region.Events().ToLookup(static one => one.AggregateId, static one => one.Event);
        Assert.Equal([new AggregateErased(), new Note("another Jane")], events["jane"]);
        Assert.Equal(region.OfJohn.Select(static text => new Note(text)), events["john"]);
        Assert.Equal("another Jane", region.LastNoteOf("jane"));
    });

    [Fact]
    public void Purge_keeps_the_events_that_a_subscription_has_not_passed_and_names_it() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, nodes: 1).Start().Fill(chunks: 1);
        var shard = region.Smr.Client("orders.1");
        region.Await(shard.CommitEvents("takings", 2));
        region.Erase("jane");
        Assert.Equal(3, region.NotesOf("jane").Count);

        Assert.Contains("from 3 on for the subscription \"takings\"", Assert.Single(region.Purge().Remaining), StringComparison.Ordinal);
        Assert.Equal(2, region.NotesOf("jane").Count);

        var purge = region.Guests.Purge();
        world.RunFor(TimeSpan.FromSeconds(1));
        region.Await(shard.CommitEvents("takings", 7));
        Assert.Empty(region.Await(purge).Remaining);
        Assert.Empty(region.NodesWithSecret());
    });

    [Fact]
    public void Erasure_removes_the_effects_and_the_set_aside_work_of_its_id_only() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world).Start();
        region.Send("jane", new Note("first life"));
        region.Send("jane", new Invite(Secret));
        region.Send("jane", new Leave());
        region.Answer = new Note(Secret);
        var setAside = () => region.Region.RunAdmin(static admin => admin.GetSetAsideWork()).Work;
        for (var end = world.Now + Long; setAside().Count == 0 && world.Now < end;)
            world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Single(setAside());
        region.Answer = new Actor.Status.Failure(new IOException("The mail service is down."));
        region.Send("jane", new Invite(Secret));
        region.Send("john", new Invite("kept"));
        world.RunFor(TimeSpan.FromSeconds(2));

        region.Erase("jane");
        region.Attempts.Clear();
        world.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal(["kept"], region.Attempts.Distinct());
        Assert.Empty(setAside());
        Assert.Empty(region.Purge().Remaining);
        Assert.Empty(region.NodesWithSecret());
    });

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Aggregate_whose_state_cannot_be_read_is_erased(string state) => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, $"state = {state}, awake-aggregates = 1").Start();
        region.Send("jane", new Note(Secret));
        for (var i = 0; i < 20; i++)
            region.Send($"guest-{i}", new Note("passivates the others"));
        Profile.Unreadable = Secret;
        Assert.False(region.Await(region.Guests.Query<string>("jane", new GetLastNote())).IsDone);

        region.EraseAndPurge("jane");

        Assert.Equal("", region.LastNoteOf("jane"));
        Assert.Empty(region.NodesWithSecret());
    });

    [Fact]
    public void Existing_ids_whose_JSON_exceeds_a_frame_are_erased_and_purged_and_a_new_one_is_refused() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world).Start();
        var living = new string('+', 40_960);
        var ended = "a" + string.Concat(Enumerable.Repeat("\U0001F600", 12_000));
        foreach (var id in new[] { living, ended })
            region.Region.Ask<long>(id, new ImportEvents(0, [new(new Note(Secret), 1)]) { IsComplete = true });
        region.Send(ended, new Leave());
        region.Send("jane", new Note(Secret));

        Assert.Throws<SmrCommandFailedException>(() => region.Erase($"{living}new"));
        region.Erase(living);
        region.Erase("jane");
        region.Erase(ended);

        var follower = region.Region.Nodes.First(node => node != region.Region.StatusOf(1, "n1").Leader);
        Assert.Empty(region.Await(Smr.Get(world[follower].System).Aggregates("orders").Purge()).Remaining);
        Assert.Empty(region.NodesWithSecret());
    });

    [Fact]
    public void Purge_finds_an_erasure_that_the_retention_has_trimmed() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, "group.feed.max-events = 1", nodes: 1).Start();
        region.Send("jane", new Note(Secret), new AggregateCallOptions { Key = "the reply stays for a day" });
        region.Erase("jane");
        for (var i = 0; i < 10; i++)
            region.Send("john", new Note(new string('y', 20_000)));
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.InRange(region.Await(region.Smr.Client("orders.1").ProbeFeed()).First, 3, 12);
        region.Await(region.Smr.Client("orders.1").TakeSnapshot());
        region.Region.RestartAll();

        Assert.Empty(region.Purge().Remaining);

        Assert.Empty(region.NodesWithSecret());
        Assert.Empty(region.Await(region.Smr.Client("orders.1").Query<ErasurePage>(new ListErasures(0))).Value!.Items);
    });

    [Fact]
    public void Unlisted_erasures_are_purged_and_their_effects_are_reported_until_a_second_erasure() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, nodes: 1);
        RecordedRegion.Restore(world, "unlisted.disks");
        var ofJohn = region.Start().NotesOf("john");
        region.Send("jane", new Note("another Jane"));

        Assert.StartsWith("orders.1 keeps the messages of 1 unfinished effects", Assert.Single(region.Purge().Remaining));
        Assert.Empty(region.NodesWithSecret());
        region.EraseAndPurge("joan");

        Assert.Equal(["another Jane"], region.NotesOf("jane"));
        Assert.Equal(6, ofJohn.Count);
        Assert.Equal(ofJohn, region.NotesOf("john"));
    });

    [Fact]
    public void Purge_at_the_first_start_after_level_9_waits_for_the_level() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, nodes: 1);
        RecordedRegion.Restore(world, "unlisted.disks");
        region.Region.Start("n1");

        region.Purge();

        Assert.Empty(region.NodesWithSecret());
    });

    [Fact]
    public void Purges_at_the_same_time_lose_no_event_and_leave_no_copy() => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world).Start().Fill(chunks: 3);
        region.Send("joan", new Note(Secret));
        region.Erase("jane");
        var first = region.Guests.Purge();
        region.Erase("joan");

        var reports = region.Await(Task.WhenAll(first, region.Guests.Purge()));

        Assert.True(reports[1].IsComplete || region.Purge().IsComplete);
        Assert.Empty(region.NodesWithSecret());
        Assert.Equal(region.OfJohn, region.NotesOf("john"));
    });
}
