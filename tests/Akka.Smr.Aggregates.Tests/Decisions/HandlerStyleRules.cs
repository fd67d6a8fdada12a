using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Common ways to write handlers work, and an event handler that is not deterministic fails only its command.</summary>
[Collection(nameof(OneSystem))]
public sealed class HandlerStyleRules(OneSystem one)
{
    public enum Counts
    {
        OnlyFormer,
        OnlyCurrent,
        FormerByItsOwnHandler,
    }

    [Fact]
    public void Decision_without_events_succeeds_and_replies_from_the_state()
    {
        var test = AggregateTest.Of<Points>(system: one.System);
        test.When(new Earn([5]));

        var outcome = test.When(new Earn([]));

        Assert.Equal((null, 5, 0), (outcome.Refusal, (int)outcome.Reply!, outcome.Events.Count));
    }

    [Fact]
    public void Logged_command_without_events_fails_as_in_the_previous_release_until_the_level_rises()
    {
        var shard = new LoggedShard(one.System, Props.Create<Points>(), 1);

        Assert.Contains(
            "level 9", Assert.IsType<InvalidOperationException>(shard.Run("a", new Earn([]))).Message, StringComparison.Ordinal);
        shard.Apply(EntryKind.FeatureLevel, VersionChange.Encode(9));
        Assert.Equal(0, shard.Run("a", new Earn([])));
    }

    [Fact]
    public void Root_that_applies_the_events_that_it_raises_counts_each_once()
    {
        var test = AggregateTest.Of<Points>(system: one.System);

        Assert.Equal(3, test.When(new Earn([1, 2])).Reply);
        Assert.Equal("too many", test.When(new Earn([500])).Refusal);
        Assert.Equal([new Credited(4)], test.When(new Earn([4])).Events);
        Assert.Equal(7, test.State<Card>().Sum);
    }

    [Fact]
    public void Root_that_applies_its_events_is_refused_by_a_shard_that_replicates_commands_and_keeps_its_state()
    {
        var shard = new LoggedShard(one.System, Props.Create<Points>(), 1);
        Assert.Equal(2, shard.Run("old", new Pay(2)));
        Assert.Equal(10, shard.Run("held", new Earn([5])));
        shard.Apply(EntryKind.FeatureLevel, VersionChange.Encode(9));

        Assert.All(
            [shard.Run("new", new Earn([5])), shard.Run("old", new Earn([5]))],
            static reply => Assert.Contains("ReplicateDecisions", reply!.ToString(), StringComparison.Ordinal));
        Assert.Equal(2, shard.Ask("old", new GetIndex()));

        // Applying this event again changes nothing.
        Assert.Equal(0, shard.Run("new", new Earn([0])));
    }

    [Fact]
    public void Root_that_does_not_persist_all_that_it_has_applied_is_refused()
    {
        var test = AggregateTest.Of<Points>(system: one.System);

        Assert.Contains("its events give another state", test.When(new Earn([1, 2], Skipped: 1)).Refusal, StringComparison.Ordinal);
        Assert.Equal(0, test.State<Card>().Sum);
    }

    [Theory]
    [InlineData(8, Counts.OnlyCurrent)]
    [InlineData(9, Counts.OnlyCurrent)]
    [InlineData(8, Counts.OnlyFormer)]
    [InlineData(9, Counts.OnlyFormer)]
    public void Logged_former_event_gives_the_logged_state_whichever_form_the_family_handler_counts(int level, Counts counts)
    {
        // A leader of version 1.3.0 has applied the former event as it is.
        var logged = Deciding(Props.Create(() => new Till(Counts.FormerByItsOwnHandler)), level: 9).Decide("a", new Pay(5));
        var shard = Deciding(Props.Create(() => new Till(counts)), level);

        shard.Apply(logged);

        Assert.Equal(5, shard.Ask("a", new GetIndex()));
    }

    [Theory]
    [InlineData(Counts.OnlyCurrent, 5)]
    [InlineData(Counts.OnlyFormer, 0)]
    [InlineData(Counts.FormerByItsOwnHandler, 5)]
    public void Leader_upcasts_a_former_event_unless_a_handler_names_the_type(Counts counts, int expected)
    {
        var shard = Deciding(Props.Create(() => new Till(counts)), level: 9);

        shard.Apply(shard.Decide("a", new Pay(5)));

        Assert.Equal(expected, shard.Ask("a", new GetIndex()));
    }

    [Fact]
    public void Former_event_whose_result_has_no_handler_is_applied_as_it_is()
    {
        var test = AggregateTest.Of(Props.Create(() => new Till(Counts.OnlyCurrent)), system: one.System).Given(new Voided());

        Assert.Null(test.When(new CancelPayment()).Refusal);
        Assert.Equal(-2, test.State<int>());
    }

    [Fact]
    public void Event_handler_that_generates_an_id_fails_every_command_with_its_event_and_no_other()
    {
        var shard = Deciding(Props.Create<Lines>(), level: 9);

        // The first trial meets the handler's exception, so it does not count.
        Assert.Contains("negative", ((Exception)shard.Apply(shard.Decide("a", new Pay(-1)))!).Message, StringComparison.Ordinal);
        Assert.Contains("negative", ((Exception)shard.Apply(shard.Decide("a", new Pay(-1)))!).Message, StringComparison.Ordinal);
        for (var i = 0; i < 3; i++)
        {
            var failure = Assert.IsType<InvalidOperationException>(shard.Apply(shard.Decide("a", new Pay(1))));
            Assert.StartsWith("The handler of Paid gives another state each time", failure.Message, StringComparison.Ordinal);
        }

        Assert.Equal(1, shard.Apply(shard.Decide("a", new Draw())));
    }

    private LoggedShard Deciding(Props aggregate, int level)
    {
        var shard = new LoggedShard(one.System, aggregate, 1);
        shard.Apply(EntryKind.FeatureLevel, VersionChange.Encode(level));
        shard.Apply(EntryKind.DecisionsOn, []);
        return shard;
    }

    internal sealed record Earn(int[] Amounts, int Skipped = 0);

    internal sealed record Credited(int Amount);

    internal abstract record TillEvent;

    internal sealed record SoldFor(int Amount, string Currency) : TillEvent;

    internal sealed record Sold(int Euros) : TillEvent, IFormerEvent
    {
        public object Today() => new SoldFor(Euros, "EUR");
    }

    internal sealed record Voided : TillEvent, IFormerEvent
    {
        public object Today() => new Noted("for readers only");
    }

    internal sealed class Card
    {
        [Transient]
        private readonly List<Credited> _raised = [];

        public int Sum { get; private set; }

        public void Raise(Credited credited)
        {
            _raised.Add(credited);
            When(credited);
        }

        public Card When(Credited credited)
        {
            Sum += credited.Amount;
            return this;
        }

        public List<Credited> Raised() => _raised;
    }

    internal sealed class Points : Aggregate<Card>
    {
        public Points()
        {
            Command<Earn>((card, earn) =>
            {
                foreach (var amount in earn.Amounts)
                    card.Raise(new Credited(amount));
                return card.Sum > 100 ? Refuse("too many") : Persist(card.Raised().Skip(earn.Skipped)).Reply(static after => after.Sum);
            });
            Command<Pay>((_, pay) => Persist(new Credited(pay.Amount)).Reply(static after => after.Sum));
            Event<Credited>(static (card, credited) => card.When(credited));
            Query<GetIndex>(static card => card.Sum);
        }
    }

    internal sealed class Till : Aggregate<int>
    {
        public Till(Counts counts)
        {
            Command<Pay>((_, pay) => Persist(new Sold(pay.Amount)));
            Command<CancelPayment>((_, _) => Persist(new Voided()));
            if (counts == Counts.FormerByItsOwnHandler)
                Event<Sold>(static (sum, sold) => sum + sold.Euros);
            Event<TillEvent>((sum, happened) => happened switch
            {
                Sold sold when counts == Counts.OnlyFormer => sum + sold.Euros,
                SoldFor sold when counts == Counts.OnlyCurrent => sum + sold.Amount,
                Voided => sum - 1,
                _ => sum,
            });
            Query<GetIndex>(static sum => sum);
        }
    }

    internal sealed class Lines : Aggregate<Purse>
    {
        public Lines()
        {
            Command<Pay>((_, pay) => Persist(new Paid(pay.Amount)));
            Command<Draw>((_, _) => Persist(new Drawn(default, default)).Reply(static after => after.Guids.Count));
            Event<Paid>(static (purse, paid) =>
                paid.Amount < 0 ? throw new InvalidOperationException("negative") : Add(purse, Guid.NewGuid()));
            Event<Drawn>((purse, _) => Add(purse, Apply.NewGuid()));
        }

        private static Purse Add(Purse purse, Guid id)
        {
            purse.Guids.Add(id);
            return purse;
        }
    }
}
