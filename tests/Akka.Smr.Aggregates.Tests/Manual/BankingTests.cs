using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Manual.Banking;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual;

public sealed class BankingTests
{
    [Fact]
    public void Card_keeps_earlier_payments_above_its_new_limit()
    {
        var card = AggregateTest.Of<Card>("ann").Given(new Spent(600));
        Assert.Equal("above the limit", card.When(new Spend(600)).Refusal);
        card.When(new Spend(5, "bakery"));
        Assert.Equal(605, card.State<CardState>().Total);
    }
}
