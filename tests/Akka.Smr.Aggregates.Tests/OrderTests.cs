using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Manual;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Tests a minimal aggregate.</summary>
public sealed class OrderTests
{
    private static readonly Line[] Lines = [new("tea", 3.50m), new("cup", 4m)];

    [Fact]
    public void A_command_persists_events_and_is_answered_by_the_state_after_them()
    {
        var order = AggregateTest.Of<Order>();
        var placed = order.When(new Place(Lines));
        Assert.Equal(new Accepted(7.50m), placed.Reply);
        Assert.Equal(Lines, Assert.IsType<Placed>(Assert.Single(placed.Events)).Lines);
        Assert.Equal(7.50m, order.Ask(new GetTotal()).Reply);
    }

    [Fact]
    public void Refused_command_returns_the_reason_and_persists_no_events()
    {
        var refused = AggregateTest.Of<Order>().Given(new Placed(Lines)).When(new Place(Lines));
        Assert.Equal("placed already", refused.Refusal);
        Assert.Empty(refused.Events);
    }

    [Fact]
    public void New_aggregate_has_a_state_of_default_values() =>
        Assert.Equal(new OrderState(false, 0), AggregateTest.Of<Order>().State<OrderState>());
}
