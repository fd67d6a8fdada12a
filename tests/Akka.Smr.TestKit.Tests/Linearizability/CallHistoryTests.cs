using Xunit;

namespace Akka.Smr.TestKit.Tests.Linearizability;

/// <summary>Checks call histories of a custom model: a counter that is incremented and read.</summary>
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

    [Fact]
    public void Call_of_another_history_is_rejected()
    {
        var other = new CallHistory<int, string, int>(0, static (sum, _) => (sum, sum));
        Assert.Throws<ArgumentException>(() => _history.Refused(other.Invoked("?")));
    }
}
