using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A follower applies the decision of a leader whose event has one more property, as during a rolling deployment.</summary>
public sealed class MixedReleaseRules : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("mixed", "akka { loglevel = WARNING, stdout-loglevel = OFF }");

    public void Dispose() => _system.Dispose();

    [Fact]
    public void Unknown_property_of_an_event_is_ignored_if_the_state_is_the_same() =>
        Assert.Null(ApplyOnOlderFollower<NewerWithSameState>(floor: 3));

    [Fact]
    public void Unset_property_of_the_event_and_the_state_is_ignored() => Assert.Null(ApplyOnOlderFollower<NewerWithFloors>(floor: null));

    [Fact]
    public void Follower_stops_if_the_leader_may_have_kept_the_unknown_property_in_its_state()
    {
        var mismatch = Assert.Throws<ResultMismatchException>(() => ApplyOnOlderFollower<NewerWithFloors>(floor: 3));

        Assert.Contains("\"Floor\"", mismatch.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Changed_event_handler_is_noticed_although_the_state_has_a_new_member()
    {
        var mismatch = Assert.Throws<ResultMismatchException>(() => ApplyOnOlderFollower<NewerWithFloors>(floor: null, number: -1));

        Assert.Contains("have changed too", mismatch.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task Follower_warns_if_it_cannot_compare_a_member() =>
        AssertWarns("can compare only a part of the state", () => ApplyOnOlderFollower<NewerWithText>(floor: null));

    [Fact]
    public Task Replica_warns_that_tolerated_losses_prevent_the_comparison() => AssertWarns("do not compare their states", () =>
    {
        var shard = new LoggedShard(_system, Props.Create<NewerWithSameState>(), 1);
        shard.Inner.Machine.Definition.Losses.Attach(LossyStateHandling.Warn, isGroupChecked: true, static _ => { });
        shard.Apply(EntryKind.DecisionsOn, []);
        return shard.Apply(shard.Decide("a", new Move(7, null)));
    });

    [Fact]
    public void Changed_event_handler_is_noticed_in_a_large_collection()
    {
        var (leader, follower) = (Start(factor: 1), Start(factor: 2));

        var decision = leader.Decide("a", new Move(7, null));

        Assert.Null(Start(factor: 1).Apply(decision));
        Assert.Throws<ResultMismatchException>(() => follower.Apply(decision));

        LoggedShard Start(int factor)
        {
            var shard = new LoggedShard(_system, Props.Create<Street>(factor), 1);
            shard.Apply(EntryKind.DecisionsOn, []);
            shard.Apply(EntryKind.AllUpgraded, []);
            return shard;
        }
    }

    [Fact]
    public void State_has_every_member_only_if_it_has_changed_since_all_replicas_were_upgraded()
    {
        var shard = new LoggedShard(_system, Props.Create<NewerWithSameState>(), 1);
        shard.Apply(EntryKind.DecisionsOn, []);
        shard.Apply(shard.Decide("a", new Move(0, null)));
        shard.Apply(EntryKind.AllUpgraded, []);
        Assert.False(HasUnsetNumber());

        shard.Apply(shard.Decide("a", new Move(0, null)));
        Assert.True(HasUnsetNumber());

        bool HasUnsetNumber() => shard.Inner.Save().Any(static part => part.AsSpan().IndexOf("\"Number\":0,\"Rooms\""u8) >= 0);
    }

    private async Task AssertWarns(string expected, Func<object?> apply)
    {
        using var warnings = Inbox.Create(_system);
        _system.EventStream.Subscribe(warnings.Receiver, typeof(Warning));

        Assert.Null(apply());

        Assert.Contains(expected, (await warnings.ReceiveAsync(TimeSpan.FromMinutes(1))).ToString(), StringComparison.Ordinal);
    }

    private object? ApplyOnOlderFollower<TNewer>(int? floor, int number = 7)
        where TNewer : AggregateBase
    {
        var (leader, follower) = (new LoggedShard(_system, Props.Create<TNewer>(), 1), new LoggedShard(_system, Props.Create<Older>(), 1));
        leader.Apply(EntryKind.DecisionsOn, []);
        follower.Apply(EntryKind.DecisionsOn, []);

        // Both releases would give their types the same names.
        var decision = Encoding.Latin1.GetString(leader.Decide("a", new Move(number, floor)).Encode())
            .Replace(nameof(Moved2), nameof(Moved1), StringComparison.Ordinal)
            .Replace(nameof(Home3), nameof(Home1), StringComparison.Ordinal)
            .Replace(nameof(Home2), nameof(Home1), StringComparison.Ordinal);
        return follower.Apply(LoggedDecision.Decode(Encoding.Latin1.GetBytes(decision)));
    }

    internal sealed record Move(int Number, int? Floor);

    internal sealed record Moved1(int Number);

    internal sealed record Moved2(int Number, int? Floor);

    internal sealed record Home1(int Number, int Rooms = 2);

    internal sealed record Home2(int Number, int? Floor, int Rooms = 2, bool IsOwned = true)
    {
        public string Country { get; init; } = "NL";
    }

    internal sealed record Home3(string Number = "0", int Rooms = 2);

    internal sealed record Numbers(HashSet<int> Taken);

    internal sealed class Street : Aggregate<Numbers>
    {
        public Street(int factor)
            : base(new Numbers([]))
        {
            Command<Move>((_, move) => Persist(new Moved1(move.Number)));
            Event<Moved1>((_, moved) => new Numbers([.. Enumerable.Range(factor * moved.Number, 100)]));
        }
    }

    internal sealed class Older : Aggregate<Home1>
    {
        public Older() => Event<Moved1>((_, moved) => new Home1(moved.Number));
    }

    internal sealed class NewerWithSameState : Aggregate<Home1>
    {
        public NewerWithSameState()
        {
            Command<Move>((_, move) => Persist(new Moved2(move.Number, move.Floor)));
            Event<Moved2>((_, moved) => new Home1(moved.Number));
        }
    }

    internal sealed class NewerWithText : Aggregate<Home3>
    {
        public NewerWithText()
        {
            Command<Move>((_, move) => Persist(new Moved2(move.Number, move.Floor)));
            Event<Moved2>((_, moved) => new Home3($"{moved.Number}a"));
        }
    }

    internal sealed class NewerWithFloors : Aggregate<Home2>
    {
        public NewerWithFloors()
        {
            Command<Move>((_, move) => Persist(new Moved2(move.Number, move.Floor)));
            Event<Moved2>((_, moved) => new Home2(Math.Abs(moved.Number), moved.Floor));
        }
    }
}
