using Xunit;

namespace Akka.Smr.TestKit.Tests.Linearizability;

/// <summary>Checks call histories of a custom model: a counter that is incremented and read.</summary>
[Trait("Category", "Quick")]
public sealed class CallHistoryTests
{
    private readonly CallHistory<int, int, int> _history = new(0, static (sum, raise) => (sum + raise, sum + raise));

    [Fact]
    public void Concurrent_calls_may_run_in_either_order()
    {
        var (one, other) = (_history.Invoked(1), _history.Invoked(10));
        _history.Returned(one, 11);
        _history.Returned(other, 10);
        Assert.Equal(2, _history.Done);
        Assert.Equal(Verdict.Linearizable, _history.Check());
    }

    [Fact]
    public void Read_that_misses_an_earlier_acknowledged_write_is_a_violation()
    {
        _history.Returned(_history.Invoked(1), 1);
        _history.Returned(_history.Invoked(0), 0);
        Assert.Equal(Verdict.Violated, _history.Check());
    }

    [Fact]
    public void A_call_of_unknown_outcome_has_happened_once_or_not_at_all()
    {
        _history.Invoked(5);
        _history.Returned(_history.Invoked(0), 0);
        _history.Returned(_history.Invoked(0), 5);
        Assert.Equal(Verdict.Linearizable, _history.Check());

        _history.Returned(_history.Invoked(0), 10);
        Assert.Equal(Verdict.Violated, _history.Check());
    }

    [Fact]
    public void Observing_a_refused_call_is_a_violation()
    {
        _history.Refused(_history.Invoked(5));
        _history.Returned(_history.Invoked(0), 5);
        Assert.Equal(Verdict.Violated, _history.Check());
    }

    [Theory]
    [InlineData(5, 5, Verdict.Linearizable)]
    [InlineData(10, 5, Verdict.Violated)]
    [InlineData(5, null, Verdict.Violated)]
    [InlineData(null, 5, Verdict.Violated)]
    public void Second_outcome_of_a_call_must_equal_the_first(int? first, int? second, Verdict expected)
    {
        var call = _history.Invoked(5);
        foreach (var reply in new[] { first, second })
        {
            if (reply is { } value)
                _history.Returned(call, value);
            else
                _history.Refused(call);
        }

        Assert.Equal(expected, _history.Check());
    }

    [Fact]
    public void Repeated_reply_does_not_excuse_a_stale_read()
    {
        var write = _history.Invoked(1);
        _history.Returned(write, 1);
        _history.Returned(_history.Invoked(0), 0);
        _history.Returned(write, 1);
        Assert.Equal(Verdict.Violated, _history.Check());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Answered_call_without_an_earlier_invocation_is_rejected(long invokedAt)
    {
        var call = _history.Invoked(0);
        _history.Returned(call, 7);
        call.InvokedAt = invokedAt;
        Assert.Throws<ArgumentException>(() => _history.Check());
    }

    [Fact]
    public void Call_of_another_history_is_rejected()
    {
        var other = new CallHistory<int, int, int>(0, static (sum, _) => (sum, sum));
        Assert.Throws<ArgumentException>(() => _history.Refused(other.Invoked(0)));
    }
}
