using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Imports events into an aggregate whose event handlers start timers and effects.</summary>
[Collection(nameof(OneSystem))]
public sealed class PastTests(OneSystem one)
{
    private static readonly ImportEvents Past = new(0, [new PastEvent(new Counted(1), 1)]) { IsWhole = true };

    [Fact]
    public void They_start_nothing_and_new_ones_do()
    {
        var shard = one.Shard<Eager>();

        Assert.Equal(1L, shard.Run(new AggregateCommand("a", Past)).Reply);
        Assert.False(shard.Agenda.HasPlans);

        Assert.Equal(3, shard.Run(new AggregateCommand("a", new Count(2))).Reply);
        Assert.Equal((1, 1), (shard.Agenda.Timers.Count, shard.Agenda.Calls.Count));
    }

    [Fact]
    public void Nor_do_those_that_a_test_gives()
    {
        var test = AggregateTest.Of<Eager>(system: one.System).Given(new Counted(1));

        Assert.Equal(new CountV1(1), test.State<CountV1>());
        Assert.Empty(test.Calls);
    }

    [Fact]
    public void Those_in_the_log_of_an_older_version_start_what_they_did_and_their_aggregate_lives_on()
    {
        var shard = one.Shard<Eager>(awake: 0);
        shard.Run(new AggregateCommand("a", Past with { StartsPlans = true }));

        shard.Answer(call => new AggregateAnswer(call.Id, new EffectGivenUp(call.Message, ""), call.Born));

        Assert.Equal(3, shard.Run(new AggregateCommand("a", new Count(2))).Reply);
    }

    internal sealed class Eager : Aggregate<CountV1>
    {
        public Eager()
        {
            Command<Count>((_, c) => Persist(new Counted(c.By)).Reply(state => state.Sum));
            Command<EffectGivenUp>((_, _) => Reply(null));
            Event<Counted>((state, e) =>
            {
                Timers.Cancel("again");
                Timers.StartSingleTimer("again", new Count(1), TimeSpan.FromMinutes(1));
                Effects.Run(new GetCount());
                return new CountV1(state.Sum + e.By);
            });
        }
    }
}
