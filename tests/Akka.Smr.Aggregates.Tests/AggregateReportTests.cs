using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Serialization;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Tests the comparison with which a migration decides that a snapshot holds only the initial state.</summary>
public sealed class AggregateReportTests
{
    [Fact]
    public void States_that_cannot_be_displayed_are_not_taken_for_equal()
    {
        Assert.False(ReportOf(new Rating("", 0)).HasState(new Rating("tea", 0)));
        Assert.True(ReportOf(new Rating("", 1)).HasState(new Rating("", 1)));

        static AggregateReport ReportOf(Rating state) => new(false, 0, nameof(Rating), DisplayJson.Of(state), [], 0, false);
    }

    private sealed record Rating(string Name, int Votes)
    {
        public int Weight => 100 / Votes;
    }
}
