using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Testing;
using Microsoft.Data.Sqlite;
using Xunit;

namespace SmrApp.Tests;

public sealed class StatementsTests
{
    /// <summary>Checks the table after each of several runs: in other batch sizes, after a rebuild, and after rollbacks.</summary>
    [Fact]
    public async Task Statement_lists_the_amounts_until_the_account_is_erased()
    {
        await using var database = SqliteFactory.Instance.CreateDataSource("Data Source=statements;Mode=Memory;Cache=Shared");

        await ProjectionTest.Of(new Statements(), database)
            .Given("ann", new Deposited(10.50m), new Withdrawn(4))
            .Given("bob", new Deposited(7), new AggregateErased())
            .Verify(async tables =>
            {
                Assert.Equal([10.50m, -4], await Statements.Read(tables, "ann"));
                Assert.Empty(await Statements.Read(tables, "bob"));
            });
    }
}
