using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual;

public sealed class PlaceTests
{
    [Fact]
    public void Order_is_placed_once()
    {
        var order = AggregateTest.Of<Order>("17").Given(new Placed([new Line("book", 12)]));
        Assert.Equal("placed already", order.When(new Place([new Line("pen", 5)])).Refusal);
    }
}
