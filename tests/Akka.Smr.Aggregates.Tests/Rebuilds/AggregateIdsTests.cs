using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.Aggregates.Tests.Histories;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Rebuilds;

public sealed class AggregateIdsTests
{
    [Fact]
    public void Each_id_is_listed_once_across_a_split_and_a_merge_and_any_id_is_a_position() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3).StartAll();

        // Long ids make the pages short. Those beyond 512 bytes have hashed keys.
        var ids = Enumerable.Range(0, 60).Select(static number => $"{number}".PadRight(number % 2 == 0 ? 500 : 1300, 'é')).ToList();
        ids.Append("erased").ToList().ForEach(id => region.Ask<int>(id, new Add(1)));
        region.Ask<bool>("erased", new EraseAggregate());
        var smr = Smr.Get(world["n2"].System);
        List<string> listed = [];

        var reader = smr.Aggregates("orders").Ids().GetAsyncEnumerator();
        while (world.RunUntil(reader.MoveNextAsync().AsTask(), TimeSpan.FromMinutes(1)))
        {
            listed.Add(reader.Current);
            if (listed.Count is not (3 or 20))
                continue;
            region.Until(static plan => plan.Handovers.Count == 0, TimeSpan.FromMinutes(1));
            region.RunAdmin(client => listed.Count == 3 ? client.Split(1) : client.Merge(2, 1));
            world.RunFor(TimeSpan.FromMilliseconds(100));
        }

        Assert.Equal(ids.Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
        region.Ask<bool>(listed[40], new EraseAggregate());
        var rest = smr.Aggregates("orders").Ids(after: listed[40]).ToListAsync().AsTask();
        Assert.Equal(listed[41..], world.RunUntil(rest, TimeSpan.FromMinutes(1)));
    });

    [Fact]
    public void Ended_aggregates_are_listed_on_request_until_their_erasure() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, ofSystems: RecordedRegion.Hold);
        List<string> ids = [.. Enumerable.Range(0, 12).Select(static number => $"id-{number}")];
        ids.ForEach(id => region.Execute(id, new Note([1])));
        var order = region.Await(region.Client.Ids().ToListAsync().AsTask());
        ids[..9].ForEach(id => region.Execute(id, new Note([2], Ends: true)));
        region.Reshape(static admin => admin.Split(1));
        ids[..3].ForEach(id => region.Execute(id, new Note([3], Ends: id != ids[0])));

        Assert.Equal(4, region.Await(region.Client.Ids(includeEnded: false).CountAsync().AsTask()));
        Assert.Equal(order, region.AllIds());
        Assert.Equal(order[6..], region.AllIds(after: order[5]));

        ids.ForEach(id => region.Execute(id, new EraseAggregate()));
        Assert.Empty(region.AllIds());
        region.Execute(ids[0], new Note([4], Ends: true));
        region.Execute("only a timer", new FetchLater(1000));
        Assert.Empty(region.Await(region.Client.Purge()).Remaining);
        Assert.Equivalent(new[] { ids[0], "only a timer" }, region.AllIds(), strict: true);
    });

    [Fact]
    public void Listing_waits_for_an_aggregate_that_an_acknowledged_transaction_has_created() => SimulatedWorld.Run(1, world =>
    {
        var bank = new AccountRegions(world);
        bank.Lock(AccountRegions.Ann, new Examples.Deposit(10), home: AccountRegions.Bob).Commit(new Examples.Deposit(10));

        var listed = bank.Await(bank.On().Aggregates(AccountRegions.Orders).Ids().ToListAsync().AsTask());

        Assert.Equivalent(new[] { AccountRegions.Ann, AccountRegions.Bob }, listed, strict: true);
    });
}
