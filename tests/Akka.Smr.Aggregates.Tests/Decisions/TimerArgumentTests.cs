using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>The delays and keys that an aggregate computes from its input.</summary>
public sealed class TimerArgumentTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly AggregateTest _plan = AggregateTest.Of<Plan>();

    [Fact]
    public void Overdue_timer_fires_at_once_and_a_periodic_one_counts_from_then()
    {
        Assert.Null(_plan.When(new Schedule("single", -Hour)).Refusal);
        Assert.Null(_plan.When(new Schedule("periodic", -Hour / 2, Hour)).Refusal);

        Assert.Equal(2, _plan.AdvanceTime(TimeSpan.Zero).Count);
        Assert.Empty(_plan.AdvanceTime(Hour * 0.9));
        Assert.Single(_plan.AdvanceTime(Hour * 0.1));
    }

    [Fact]
    public void Infinite_delay_fails_its_command_and_the_delays_next_to_it_are_overdue()
    {
        var failure = _plan.When(new Schedule("never", Timeout.InfiniteTimeSpan)).Refusal;
        _plan.When(new Schedule("earlier", Timeout.InfiniteTimeSpan - TimeSpan.FromTicks(1)));
        _plan.When(new Schedule("later", Timeout.InfiniteTimeSpan + TimeSpan.FromTicks(1)));

        Assert.Contains("Timeout.InfiniteTimeSpan", failure, StringComparison.Ordinal);
        Assert.Equal(2, _plan.AdvanceTime(Hour).Count);
    }

    [Theory]
    [InlineData("late:1")]
    [InlineData("retry:1")]
    [InlineData("result:1")]
    [InlineData("effect:1")]
    public void Timer_whose_key_looks_like_that_of_failed_work_is_an_ordinary_one(string name)
    {
        var key = $"\0{name}";
        _plan.When(new Schedule(key, Hour));
        Assert.Equal(true, _plan.Ask(new IsActive(key)).Reply);

        _plan.When(new Terminate());

        Assert.Empty(_plan.AdvanceTime(Hour));
    }

    internal sealed record Schedule(string Key, TimeSpan Delay, TimeSpan? Interval = null);

    internal sealed record Bill;

    internal sealed record Terminate;

    internal sealed record IsActive(string Key);

    internal sealed class Plan : Aggregate<int>
    {
        public Plan()
        {
            Command<Schedule>((_, c) =>
            {
                if (c.Interval is { } interval)
                    Timers.StartPeriodicTimer(c.Key, new Bill(), c.Delay, interval);
                else
                    Timers.StartSingleTimer(c.Key, new Bill(), c.Delay);
                return Reply(null);
            });
            Command<Terminate>((_, _) =>
            {
                Timers.CancelAll();
                return Reply(null);
            });
            Command<Bill>((_, bill) => Persist(bill));
            Event<Bill>(static (bills, _) => bills + 1);
            Query<IsActive>((_, query) => Timers.IsTimerActive(query.Key));
        }
    }
}
