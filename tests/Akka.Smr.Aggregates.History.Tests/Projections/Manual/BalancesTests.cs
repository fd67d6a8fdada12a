using Akka.Smr.Aggregates.Testing;
using Dapper;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections.Manual;

/// <summary>The test that the guide shows.</summary>
[Trait("Category", "Quick")]
public sealed class BalancesTests
{
    [Fact]
    public async Task Deposits_are_added_up()
    {
        await using var database = SqliteFactory.Instance.CreateDataSource("Data Source=test;Mode=Memory;Cache=Shared");
        await ProjectionTest.Of(new Balances(), database)
            .Given("ann", new Deposited(200), new Deposited(50))
            .Verify(tables => Assert.Equal(250, tables.ExecuteScalar<long>("select cents from balances where id = 'ann'")));
    }
}
