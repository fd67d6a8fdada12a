using Akka.Actor;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Stamps;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Decisions.ShopReleases;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Two replicas whose types differ check and apply each other's decisions.</summary>
public sealed class ChangedTypesRules : IDisposable
{
    private readonly List<ActorSystem> _systems = [];

    public void Dispose() => _systems.ForEach(static system => system.Dispose());

    [Theory]
    [InlineData("unrelated members")]
    [InlineData("unrelated members with defaults")]
    [InlineData("int to decimal")]
    [InlineData("list to immutable list")]
    [InlineData("time to offset")]
    [InlineData("dropped and added member")]
    [InlineData("all of these")]
    public void Change_that_loses_no_value_is_served_with_either_release_as_the_leader(string change)
    {
        // Each replica creates the aggregate itself, so that the test compares hashes and converts no stored value.
        var (old, next) = Start(change);
        old.Apply(old.Decide("a", new Buy(1)));
        next.Apply(next.Decide("a", new Buy(1)));

        Serve(next, old, new Buy(2, "note"));
        Serve(old, next, new Buy(3));
    }

    [Theory]
    [InlineData("optional text")]
    [InlineData("optional zero")]
    [InlineData("false for a default of true")]
    [InlineData("member that a callback may assign")]
    [InlineData("enum in a shared type")]
    public void Old_member_objects_only_to_a_value_that_it_would_lose_and_stops_if_that_is_logged(string change)
    {
        var (old, next) = Start(change);
        Serve(old, next, new Buy(1));
        Serve(next, old, new Buy(2));

        var decision = next.Decide("a", new Buy(3, "note"), out var required);

        Assert.Contains("would lose a value", ObjectionOf(old, required), StringComparison.Ordinal);
        Assert.Null(ObjectionOf(next, required));
        Assert.Throws<ResultMismatchException>(() => old.Apply(decision));
    }

    [Theory]
    [InlineData("unrelated members with defaults")]
    [InlineData("enum in a shared type")]
    public void Old_member_has_the_leaders_state_once_it_is_upgraded(string change)
    {
        var (old, next) = Start(change);
        Serve(old, next, new Buy(1));
        Serve(next, old, new Buy(2));
        var upgraded = Start(Named(change).New);

        upgraded.Inner.Load(old.Inner.Save());

        Assert.Equal(next.Ask("a", new Show()), upgraded.Ask("a", new Show()));
    }

    [Fact]
    public void Old_member_objects_to_an_initial_state_that_it_cannot_read()
    {
        var (old, next) = Start("fraction in the initial state");

        next.Decide("a", new Buy(1), out var required);

        Assert.Contains("initial state is unreadable", ObjectionOf(old, required), StringComparison.Ordinal);
        Assert.Null(ObjectionOf(next, required));
    }

    [Fact]
    public void Changed_handler_is_noticed_although_the_event_and_the_state_have_new_members()
    {
        var (old, next) = Start("changed handler");

        var mismatch = Assert.Throws<ResultMismatchException>(() => old.Apply(next.Decide("a", new Buy(1, "note"))));

        Assert.Contains("gives another state", mismatch.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Members_are_not_asked_about_an_initial_state_or_a_value_that_is_in_the_log()
    {
        var release = Named("optional text").New;
        var (first, second) = (Start(release), Start(release));
        first.Decide("a", new Buy(1, "note"), out var before);
        Serve(first, second, new Buy(1, "note"));

        second.Decide("b", new Buy(2, "other"), out var after);

        Assert.Equal((3, 1), (before.Count, after.Count));
    }

    [Fact]
    public void Decision_of_the_previous_version_stops_a_member_that_skips_a_value_of_its_event()
    {
        var (old, next) = Start("member that a callback may assign");
        var decision = next.Decide("a", new Buy(1, "note"));
        var change = AggregateChange.Decode(StampedChange.Decode(decision.Change).Change);
        change.Hashes = change.Hashes with { Doubts = default };

        Assert.Throws<ResultMismatchException>(() => old.Apply(decision with { Change = change.Encode() }));
    }

    private static void Serve(LoggedShard leader, LoggedShard follower, Buy buy)
    {
        var decision = leader.Decide("a", buy, out var required);
        Assert.Null(ObjectionOf(follower, required));
        Assert.Equal(buy.Amount, leader.Apply(decision));
        Assert.Equal(buy.Amount, follower.Apply(decision));
    }

    private static string? ObjectionOf(LoggedShard member, IReadOnlyList<RequiredMessage> required) => required
        .Select(message => member.Inner.Copy.NewReader().Read(message.Payload, isQuery: false, out _, out var why) is null ? why : null)
        .FirstOrDefault(static objection => objection is not null);

    private (LoggedShard Old, LoggedShard New) Start(string change) => (Start(Named(change).Old), Start(Named(change).New));

    private LoggedShard Start(SimulatedRelease release)
    {
        var quiet = BootstrapSetup.Create().WithConfig("akka { loglevel = OFF, stdout-loglevel = OFF }");
        _systems.Add(ActorSystem.Create("changed", ChangedTypeBinder.SetupFor(release).And(quiet)));
        var shard = new LoggedShard(_systems[^1], release.StateMachine, 1);
        shard.Apply(EntryKind.DecisionsOn, []);
        shard.Apply(EntryKind.AllUpgraded, []);
        return shard;
    }
}
