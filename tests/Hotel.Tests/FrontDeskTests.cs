using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Testing;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Hotel.Tests;

public sealed class FrontDeskTests
{
    /// <summary>Checks the tables after each of several runs: in other batch sizes, after a rebuild, and after rollbacks.</summary>
    [Fact]
    public async Task Desk_joins_stays_with_guests_and_keeps_the_stay_of_an_erased_guest()
    {
        var (ann, bob) = (Guid.NewGuid(), Guid.NewGuid());
        await using var database = SqliteFactory.Instance.CreateDataSource("Data Source=desk;Mode=Memory;Cache=Shared");

        await ProjectionTest.Of(new FrontDesk(), database)
            .From(Guest.Region)
            .Given(ann.ToString(), new Registered("Ann", "ann@example.com"), new EmailChanged("ann@example.org"))
            .Given(bob.ToString(), new Registered("Bob", "bob@example.com"), new AggregateErased())
            .From(Stay.Region)
            .Given("first", new CheckedIn(bob, 101), new CheckedOut(bob, 0))
            .Given("second", new CheckedIn(ann, 102), new Charged(9000), new Paid(4000))
            .Verify(async tables => Assert.Equal(
                [(102, 5000, "open", "Ann", "ann@example.org"), (101, 0, "closed", null, null)],
                (await FrontDesk.Read(tables)).Select(row => (row.Room, row.DueCents, row.Status, row.Name, row.Email))));
    }
}
