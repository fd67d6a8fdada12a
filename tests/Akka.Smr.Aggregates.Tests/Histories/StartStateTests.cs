using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Rebuilds;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Histories;

/// <summary>Past states and rebuilds begin with the state that the aggregate began with, whatever the initial state is now.</summary>
public sealed class StartStateTests
{
    // A split of shard 1 moves slice 400.
    private static readonly string[] Moving =
    [
        .. Enumerable.Range(0, int.MaxValue).Select(static number => $"id-{number}").Where(static id => Slices.Of(id) == 400).Take(5),
    ];

    private static readonly string Ann = Moving[0], Ended = Moving[1], Reused = Moving[2], Imported = Moving[3], Paired = Moving[4];

    private static readonly RebuildOptions Writing = new() { DryRun = false };

    [Fact]
    public void Changed_initial_state_changes_no_past_state_and_no_rebuild() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, "state = disk, awake-aggregates = 1", aggregate: GiftCard.With(welcome: 10));
        region.Execute(Ann, new Note([100]));
        region.Execute(Ended, new Note([100], Ends: true));
        region.Execute(Reused, new Note([1], Ends: true));
        region.Nodes.Ask<long>(Imported, new ImportEvents(0, [new(new Noted(100, ""), 1)]) { IsComplete = true });
        region.Await(region.Smr.Transaction().Execute("orders", Paired, new Note([100])).Execute("orders", "bob", new Note([1])).Commit());
        region.Deploy(GiftCard.With(welcome: 25));
        region.Reshape(static admin => admin.Split(1));
        region.Execute(Reused, new Note([100]));

        Assert.Equal(["110", "110", "125", "110", "110"], Moving.Select(id => region.At(id, 1).Value));
        Assert.Equal(["10", "25"], [region.At(Ann, 0).Value!, region.At(Ann, AggregateVersion.None).Value!]);
        Assert.All(Rebuild(region, 1), static result => Assert.Equal(RebuildOutcome.Unchanged, result.Outcome));
        Assert.Equal(RebuildOutcome.Unchanged, region.Await(region.Client.RebuildOne(Ann, 1)).Outcome);
    });

    [Fact]
    public void Corrected_handler_applies_to_the_start_state() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, aggregate: GiftCard.With(welcome: 10));
        region.Execute(Ann, new Note([-3]));
        region.Deploy(Props.Create<CorrectedGiftCard>(new Credit(25)));

        Assert.Equal("7", region.At(Ann, 1).Value);
        Assert.Equal(RebuildOutcome.Rebuilt, Rebuild(region, 2).Single().Outcome);
        Assert.Equal(["7", "7"], [Now(region, Ann), region.At(Ann, 2).Value!]);
    });

    [Fact]
    public void Upgrade_converts_the_start_state_which_outlasts_it_and_a_rebuild_fills_a_new_member() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, aggregate: GiftCard.With(welcome: 10));
        region.Execute(Ann, new Note([1, 2]));
        var upgrading = CountingGiftCard.With(static old => new CountedCredit(100 * old.Value, null));

        // The caller has the new version before the shard.
        region.Nodes.Aggregate = upgrading;
        region.Nodes.Kill("n2");
        region.Nodes.Start("n2");
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal("1100 in 1", region.At(Ann, 1).Value);
        region.Deploy(upgrading);
        region.Deploy(CountingGiftCard.With(upgrade: null));

        Assert.Equal(["1300 in ", "1100 in 1"], [Now(region, Ann), region.At(Ann, 1).Value!]);
        Assert.Equal(RebuildOutcome.Rebuilt, Rebuild(region, 2).Single().Outcome);
        Assert.Equal("1300 in 2", Now(region, Ann));
    });

    [Fact]
    public void Events_of_level_10_fail_only_while_they_give_another_state_than_the_aggregate_has() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, aggregate: GiftCard.With(welcome: 10), ofSystems: RecordedRegion.Hold);
        region.Execute(Ann, new Note([100, -3]));
        Assert.Equal("110", region.At(Ann, 1).Value);
        Assert.Equal(0UL, region.Events(Ann)[0].StartId);

        region.Deploy(GiftCard.With(welcome: 10, tier: " gold"));
        Assert.Equal("110", region.At(Ann, 1).Value);
        Assert.Equal(RebuildOutcome.WouldChange, region.Await(region.Client.RebuildOne(Ann, 1)).Outcome);

        region.Deploy(GiftCard.With(welcome: 25));
        Assert.All([0, 1, 2], sequence => Assert.Contains("The initial state has changed", region.At(Ann, sequence).Detail));
        Assert.Equal(RebuildOutcome.Unverified, Rebuild(region, 1).Single().Outcome);
        Assert.Equal("113", Now(region, Ann));
        var accepted = region.Await(region.Client.RebuildOne(Ann, 1, Writing with { AcceptUnverified = true }));
        Assert.Equal(RebuildOutcome.Rebuilt, accepted.Outcome);
        Assert.Equal("125", region.At(Ann, 1).Value);

        region.Deploy(Props.Create<CorrectedGiftCard>(new Credit(25)));
        Assert.Equal("122", region.At(Ann, 2).Value);
        Assert.Equal(RebuildOutcome.Rebuilt, Rebuild(region, 2).Single().Outcome);
    });

    [Fact]
    public void Events_of_level_10_get_the_first_start_state_that_level_11_has_recorded() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, aggregate: GiftCard.With(welcome: 10), ofSystems: RecordedRegion.Hold);
        region.Execute(Ann, new Note([100]));
        region.Execute(Ended, new Note([100], Ends: true));
        foreach (var node in region.Nodes.Nodes)
            world[node].Reconfigure(ConfigurationFactory.ParseString("akka.smr-upgrade.hold-feature-level = 11"));
        region.Restart();
        region.Execute(Paired, new Note([1]));
        region.Deploy(GiftCard.With(welcome: 25));
        region.Execute(Reused, new Note([1]));

        Assert.Equal(["110", "110"], [region.At(Ann, 1).Value!, region.At(Ended, 1).Value!]);
        Assert.All(Rebuild(region, 1), static result => Assert.Equal(RebuildOutcome.Unchanged, result.Outcome));
    });

    [Fact]
    public void Events_of_level_10_are_queryable_again_once_a_recorded_change_is_undone() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, aggregate: GiftCard.With(welcome: 10), ofSystems: RecordedRegion.Hold);
        region.Execute(Ann, new Note([100, 1]));
        foreach (var node in region.Nodes.Nodes)
            world[node].Reconfigure(ConfigurationFactory.ParseString("akka.smr-upgrade.hold-feature-level = 11"));
        region.Deploy(GiftCard.With(welcome: 25));
        region.Execute(Paired, new Note([1]));
        Assert.NotEqual(0UL, region.Events(Paired)[0].StartId);
        Assert.Contains("Undo that change", region.At(Ann, 1).Detail);

        region.Deploy(GiftCard.With(welcome: 10));

        Assert.Equal(["110", "26"], [region.At(Ann, 1).Value!, region.At(Paired, 1).Value!]);
    });

    [Fact]
    public void Start_state_that_is_too_large_to_keep_fails_only_after_a_change() => SimulatedWorld.Run(1, world =>
    {
        var large = new string('x', 300_000);
        var region = new JournalRegion(world, aggregate: Props.Create(() => new Library(large)));
        region.Execute(Ended, new Note([1], Ends: true));
        Assert.Equal("300001", region.At(Ended, 1).Value);

        region.Deploy(Props.Create(() => new Library("")));

        Assert.Contains("it began with another initial state", region.At(Ended, 1).Detail);
    });

    [Fact]
    public void Imported_snapshot_is_not_kept_as_a_start_state()
    {
        using var system = ActorSystem.Create("starts");
        var shard = new InMemoryShard(system, GiftCard.With(welcome: 10), new ShardOptions()) { Decides = true };
        var import = new ImportEvents(1, [new(new Noted(1, ""), 1)]) { Snapshot = new Credit(5, "secret"), IsComplete = true };

        shard.Run(shard.Encode(new AggregateCommand(Imported, import)));
        shard.Run(shard.Encode(new AggregateCommand(Ann, new Note([1]))));

        Assert.Equal(new Credit(6, "secret"), shard.Machine.StateOf(Imported));
        Assert.DoesNotContain("secret", Encoding.UTF8.GetString(Assert.Single(shard.Machine.Shard.Store.StartStates.View()).Bytes));
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(1, 500)]
    public void Gained_member_begins_with_its_initial_value_unless_the_same_version_has_given_it_zero(int recordedUnder, int limit)
    {
        using var system = ActorSystem.Create("starts");
        var starts = StartsOf(system, Props.Create<CorrectedGiftCard>(new Credit(25, "gold", 500)));
        var whole = StartOf(system, new Credit(0));
        byte[] narrow = [.. whole.AsSpan(0, whole.AsSpan().IndexOf(",\"Tier\""u8)), (byte)'}'];

        Assert.Equal(new Credit(0, "gold", limit), starts.Begin(new StartReport(StartKind.Recorded, recordedUnder, narrow)).State);
        Assert.Equal(new Credit(0), starts.Begin(new StartReport(StartKind.Recorded, recordedUnder, whole)).State);
    }

    [Fact]
    public void Upgrade_that_throws_for_a_state_without_events_gives_the_initial_state_with_the_unchanged_members()
    {
        using var system = ActorSystem.Create("starts");
        var starts = StartsOf(system, CountingGiftCard.With(static old => new CountedCredit(old.Value, old.Tier!.Length)));

        var upgraded = starts.Upgrade(new StartState(7, 1, 0, StartOf(system, new Credit(10, Limit: 500))));

        var start = starts.Begin(new StartReport(StartKind.Recorded, upgraded.Version, upgraded.Bytes));
        Assert.Equal(new CountedCredit(2500, 0, Limit: 500), start.State);
    }

    private static StartStateResolver StartsOf(ActorSystem system, Props aggregate) =>
        new InMemoryShard(system, aggregate, new ShardOptions()).Machine.Shard.Starts;

    private static byte[] StartOf(ActorSystem system, Credit initial)
    {
        var shard = new InMemoryShard(system, Props.Create<GiftCard>(initial), new ShardOptions()) { Decides = true };
        shard.Run(shard.Encode(new AggregateCommand(Ann, new Note([1]))));
        return shard.Machine.Shard.Store.StartStates.View().Single().Bytes;
    }

    private static string Now(JournalRegion region, string id) => region.Await(region.Client.Query<string>(id, new GetNotes())).Value!;

    private static List<RebuildResult> Rebuild(JournalRegion region, int version) =>
        region.Await(region.Client.Rebuild(version, Writing).ToListAsync().AsTask());

    private sealed class Library : Aggregate<Credit>
    {
        public Library(string text)
            : base(new Credit(0, text))
        {
            Command<Note>((_, _) => Persist(new Noted(1, "")).Reply(0).End());
            Event<Noted>((state, _) => new Credit(state.Tier!.Length + 1));
            Query<GetNotes>(state => $"{state.Value}");
        }
    }
}
