using Akka.Actor;
using Akka.Smr.Replicas;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that no waiter is answered twice or with another command's outcome.</summary>
public class WaiterTableTests
{
    private readonly WaiterTable _table = new();

    [Fact]
    [Hazard(21)]
    public void Number_returns_its_own_waiter_exactly_once()
    {
        var first = _table.Add(new Waiter(ActorRefs.Nobody, 7));
        var second = _table.Add(new Waiter(ActorRefs.Nobody, 8));
        _table.Admit(first);

        Assert.True(_table.TryTake(second, out var waiter));
        Assert.Equal(8, waiter.Request);
        Assert.False(_table.TryTake(second, out _));
        Assert.True(_table.TryTake(first, out waiter));
        Assert.Equal(7, waiter.Request);
        Assert.False(_table.TryTake(_table.NextNumber(), out _));
    }

    [Fact]
    public void Taken_waiter_is_removed()
    {
        var number = _table.Add(new Waiter(ActorRefs.Nobody, 7));
        Assert.True(_table.TryTake(number, out _));
        _table.Admit(number);

        Assert.Equal(0, _table.Count);
    }

    [Fact]
    public void Remaining_waiters_are_returned_in_request_order_with_their_admission_state()
    {
        var numbers = Enumerable.Range(1, 4).Select(i => _table.Add(new Waiter(ActorRefs.Nobody, i))).ToArray();
        _table.Admit(numbers[2]);
        _table.Admit(numbers[0]);
        Assert.True(_table.TryTake(numbers[1], out _));

        Assert.Equal([(1, true), (3, true), (4, false)], _table.TakeAll().Select(left => (left.Waiter.Request, left.IsAdmitted)));
        Assert.Empty(_table.TakeAll());
    }
}
