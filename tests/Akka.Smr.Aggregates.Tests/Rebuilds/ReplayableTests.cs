using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Rebuilds;

/// <summary>Tests <see cref="AggregateTest.AssertReplayable"/>, and with it the rules by which a rebuild applies events.</summary>
public sealed class ReplayableTests
{
    private readonly StrongBox<long> _rate = new(1);

    [Theory]
    [InlineData("guid", "Apply.Random or Apply.NewGuid")]
    [InlineData("caught", "Apply.Random or Apply.NewGuid")]
    [InlineData("index", "Apply.Index")]
    [InlineData("term", "Apply.Term")]
    [InlineData("cluster time", "Apply.ClusterTime")]
    [InlineData("timer", "Timers.IsTimerActive")]
    public void Event_handler_that_uses_an_unrecorded_value_fails(string source, string value)
    {
        var diary = NewDiary();
        Assert.Null(diary.When(new Noted(source)).Refusal);

        Assert.Contains($"The handler of Noted uses {value},", Assert.Throws<InvalidOperationException>(diary.AssertReplayable).Message);
    }

    [Fact]
    public void Event_handler_that_reads_a_service_fails_once_the_service_has_changed()
    {
        var diary = NewDiary().Given(new Noted("service"));
        diary.AssertReplayable();
        _rate.Value = 2;

        var failure = Assert.Throws<InvalidOperationException>(diary.AssertReplayable);

        Assert.Contains("""{"Values":[2]} when they are applied again, but the aggregate has {"Values":[1]}""", failure.Message);
    }

    [Fact]
    public void Times_timers_former_events_transactions_and_a_reused_id_are_replayable()
    {
        var diary = NewDiary();
        diary.When(new Noted("guid"));
        diary.When(new Noted("end"));
        diary.AdvanceTime(TimeSpan.FromHours(1));
        diary.Given(new Noted("time"), new Jotted());
        diary.When(new Noted("work"));
        diary.AdvanceTime(TimeSpan.FromHours(1));
        diary.When(new Scrawled());
        _ = AggregateTest.Transaction(("diaries", diary)).Execute("diaries", "1", new Noted("time")).Commit();

        diary.AssertReplayable();
        diary.AssertReplayable();

        Assert.Equal(6, diary.State<Entries>().Values.Count);
        Assert.Empty(diary.AdvanceTime(TimeSpan.FromHours(1)));
    }

    private AggregateTest NewDiary() => AggregateTest.Of(Props.Create<Diary>(_rate));

    private sealed record Noted(string Source);

    private sealed record Jotted : IFormerEvent
    {
        public object Today() => new Noted("time");
    }

    /// <summary>A former event that keeps its own handler.</summary>
    private sealed record Scrawled : IFormerEvent
    {
        public object Today() => new Noted("guid");
    }

    private sealed class Entries
    {
        public List<long> Values { get; } = [];
    }

    private sealed class Diary : Aggregate<Entries>
    {
        public Diary(StrongBox<long> rate)
        {
            Command<Noted>(static (_, noted) => noted.Source == "end" ? Persist(noted).End() : Persist(noted));
            Command<Scrawled>(static (_, scrawled) => Persist(scrawled));
            Event<Noted>((state, noted) => With(state, noted.Source == "service" ? rate.Value : ValueOf(noted.Source)));
            Event<Scrawled>(static (state, _) => With(state, -1));
        }

        private static Entries With(Entries state, long value)
        {
            state.Values.Add(value);
            return state;
        }

        private long ValueOf(string source)
        {
            if (source == "work")
                Timers.StartSingleTimer("later", new Noted("time"), TimeSpan.FromMinutes(1));
            try
            {
                return source switch
                {
                    "guid" or "caught" => Apply.NewGuid().ToByteArray()[0],
                    "index" => Apply.Index,
                    "term" => Apply.Term,
                    "cluster time" => Apply.ClusterTime.Ticks,
                    "timer" => Timers.IsTimerActive("later") ? 1 : 0,
                    _ => Apply.UtcNow.UtcTicks + Apply.Version + Id.Length,
                };
            }
            catch (InvalidOperationException) when (source == "caught")
            {
                return 0;
            }
        }
    }
}
