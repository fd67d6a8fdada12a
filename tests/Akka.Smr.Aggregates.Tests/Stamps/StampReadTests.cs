using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Stamps.StampSteps;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Stamps;

/// <summary>Tests the results of reads at a stamp, on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class StampReadTests
{
    [Fact]
    [Trait("Category", "Quick")]
    public void Stamp_of_a_transaction_shows_the_state_after_it_also_in_a_shard_that_was_never_written() => SimulatedWorld.Run(1, world =>
    {
        var bank = new AccountRegions(world, Kept);
        bank.Fill(30, Ann);
        var first = bank.Commit(bank.Transfer(Ann, Abe, 10));
        bank.Fill(1, Ann);
        var second = bank.Commit(bank.Transfer(Abe, Ann, 5));

        Assert.Equal([20, 10, 0], bank.BalancesAt(first.Stamp, "n2", Ann, Abe, Bob));
        Assert.Equal([30, 0], bank.BalancesAt(first.Stamp - 1, "n3", Ann, Abe));
        Assert.Equal(new Dictionary<string, int> { [Ann] = 26, [Abe] = 5 }, bank.Scan(second.Stamp));
        Assert.Equal(first.Versions, bank.Await(bank.StartRead(first.Stamp, "n1", Ann, Abe)).Versions);
    });

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Scan_has_every_aggregate_of_the_stamp_once_while_they_change_end_and_begin(string state) => SimulatedWorld.Run(2, world =>
    {
        var bank = new AccountRegions(world, $"{Kept}\nstate = {state}\nawake-aggregates = 20\ngroup.max-command-bytes = 2 KiB");
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(state == "disk", bank.Await(bank.On().Client("orders.1").Query<DiskStatus>(new GetDiskStatus())).Value!.IsOnDisk);

        // One slice fills several pages, and has ids whose rows have hashed keys.
        var crowded = Enumerable.Range(0, int.MaxValue).Select(static number => $"{number}".PadLeft(number % 5 == 0 ? 600 : 0, 'x'))
            .Where(static id => Model.Slices.Of(id) == 7).Take(30);
        var expected = crowded.Union(Enumerable.Range(0, 100).Select(static number => $"a{number}")).Index()
            .ToDictionary(static one => one.Item, static one => one.Index + 1);
        SendAll(expected.Select(static one => (one.Key, (object)new Deposit(one.Value))));
        var stamp = bank.Stamp();
        var ids = expected.Keys.ToList();

        Dictionary<string, int> found = [];
        var scan = bank.On("n2").ReadAllAt<int>(stamp, Orders, new GetBalance()).GetAsyncEnumerator();
        for (var step = 0; bank.Await(scan.MoveNextAsync().AsTask()); step++)
        {
            found.Add(scan.Current.Id, scan.Current.Value);
            if (step is 0 or 12)
                SendAll(ids.Index().Select(one => (one.Item, (one.Index + step) % 5 < 2 ? new Close() : (object)new Deposit(1000))));
            if (step == 1)
                SendAll(Enumerable.Range(0, 20).Select(static number => ($"new{number}", (object)new Deposit(1))));
        }

        Assert.Equal(expected, found);
        Assert.Equal(expected.Values, bank.BalancesAt(stamp, "n3", [.. ids]));

        void SendAll(IEnumerable<(string Id, object Command)> commands) => Assert.All(
            bank.Await(Task.WhenAll(commands.Select(one => bank.Send(one.Id, one.Command)))), reply => Assert.IsType<int>(reply));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Current_stamps_stay_readable_on_all_replicas_while_busy_aggregates_exceed_the_memory_limit(bool isBobLast) =>
        SimulatedWorld.Run(8, world =>
        {
            var bank = new AccountRegions(world, $"{Kept}\nmax-past-state-bytes = 16 KiB");
            bank.Fill(30, Abe, Bea);
            bank.Fill(30, isBobLast ? [Ann, Bob] : [Bob, Ann]);
            var first = bank.Stamp();
            bank.Nodes.Ask<int>(Abe, new Close());
            KeepBusy();
            var second = bank.Stamp();
            bank.Fill(1, Abe, Bea);
            KeepBusy();

            foreach (var node in bank.Nodes.Nodes)
            {
                Assert.Equal(new Dictionary<string, int> { [Ann] = 30, [Abe] = 30, [Bea] = 30, [Bob] = 30 }, bank.Scan(first, node));
                Assert.Equal(new Dictionary<string, int> { [Ann] = 90, [Bea] = 30, [Bob] = 90 }, bank.Scan(second, node));
            }

            bank.AssertRejected(second - 1, Ann, SmrRejection.StateGone, "max-past-state-bytes");
            bank.AssertHealthy();

            void KeepBusy() => bank.Await(Task.WhenAll(
                Enumerable.Range(0, 120).Select(number => bank.Send(number % 2 == 0 ? Ann : Bob, new Deposit(1)))));
        });

    [Fact]
    public void Read_waits_only_for_a_lock_that_may_commit_up_to_its_stamp() => SimulatedWorld.Run(3, world =>
    {
        var bank = new AccountRegions(world, Kept);
        bank.Fill(30, Ann, Bob);
        var before = bank.Stamp();
        var attempt = bank.Lock(Ann, new Withdraw(10), home: Bob);
        var committed = attempt.Commit(new Deposit(10)).Stamp;
        Assert.Equal([30, 30], bank.BalancesAt(before, "n2", Ann, Bob));

        var read = bank.StartRead(committed, "n2", Ann, Bob);
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.False(read.IsCompleted);
        attempt.Finish();
        Assert.Equal([20, 40], bank.Await(read).Replies);

        bank.Lock(Abe, new Deposit(1), home: Bob);
        bank.AssertRejected(bank.Stamp(), Abe, SmrRejection.Unavailable, "is locked by the transaction manual");
    });

    [Fact]
    public void Current_stamp_includes_a_transaction_that_its_home_in_another_region_has_acknowledged() => SimulatedWorld.Run(4, world =>
    {
        var bank = new AccountRegions(world, Kept, vault: "");
        bank.Fill(30, Ann);
        world["n3"].Clock.Jump(TimeSpan.FromHours(1));
        var attempt = bank.Lock(Ann, new Withdraw(10), new AggregateAddress(Vault, "gold"));
        attempt.Commit(new Deposit(10));

        var stamp = bank.On().CurrentStamp(Orders);
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.False(stamp.IsCompleted);
        attempt.Finish();

        Assert.Equal([20], bank.BalancesAt(bank.Await(stamp).Value, "n1", Ann));
    });

    [Fact]
    public void Stamp_from_a_fast_clock_is_readable_and_stays_closed_under_leaders_with_slow_clocks() => SimulatedWorld.Run(5, world =>
    {
        var bank = new AccountRegions(world, Kept);
        bank.Fill(30, Ann, Bob);
        var leader = bank.Nodes.StatusOf(1, "n1").Leader!;
        world[leader].Clock.Jump(TimeSpan.FromHours(1));
        var stamp = bank.Commit(bank.Transfer(Ann, Abe, 10)).Stamp;
        Assert.Equal([20, 10, 30], bank.BalancesAt(stamp, "n1", Ann, Abe, Bob));

        bank.Nodes.Kill(leader);
        var survivor = bank.Nodes.Refs[0].Node;
        world.RunFor(TimeSpan.FromSeconds(3));
        bank.Commit(bank.Transfer(Ann, Bob, 1, bank.On(survivor).Transaction()));
        bank.Fill(1, Abe, Bea);

        Assert.Equal(new Dictionary<string, int> { [Ann] = 20, [Abe] = 10, [Bob] = 30 }, bank.Scan(stamp, survivor));
    });

    [Fact]
    public void Follower_answers_without_a_majority_and_an_idle_region_logs_nothing_for_a_second_stamp() => SimulatedWorld.Run(6, world =>
    {
        var bank = new AccountRegions(world, Kept);
        bank.Fill(30, Ann, Bob);
        var stamp = bank.Stamp();
        world.RunFor(TimeSpan.FromSeconds(1));
        var logged = Logged();
        Assert.Equal(stamp, bank.Stamp("n2"));
        Assert.Equal([30, 30], bank.BalancesAt(stamp, "n3", Ann, Bob));
        Assert.Equal(logged, Logged());

        bank.Fill(1, Ann, Bob);
        var follower = bank.Nodes.Nodes.First(node => node != bank.Nodes.StatusOf(1, node).Leader);
        world.Network.Around(follower).Partition();
        Assert.Equal(60, bank.Scan(stamp, follower).Values.Sum());

        long Logged() => bank.Nodes.StatusOf(1, "n1").LastLogIndex + bank.Nodes.StatusOf(2, "n1").LastLogIndex;
    });

    [Fact]
    public void Commands_of_timers_have_stamps_also_if_they_fail() => SimulatedWorld.Run(7, world =>
    {
        var bank = new AccountRegions(world, Kept);
        bank.Fill(30, Ann, Abe);
        bank.Nodes.Ask<int>(Ann, new Hold("rent", 10, Seconds: 2));
        bank.Nodes.Ask<int>(Abe, new Hold("rent", 10, Seconds: 2));
        bank.Nodes.Ask<int>(Abe, new Release("rent"));
        var before = bank.Stamp();
        world.RunFor(TimeSpan.FromSeconds(3));

        Assert.Equal([30, false], At(bank.Stamp()));
        Assert.Equal([20, true], At(before));

        IReadOnlyList<object?> At(long stamp) =>
            bank.Await(bank.On("n2").ReadTogetherAt(stamp, (Orders, Ann, new GetBalance()), (Orders, Abe, new IsHeld("rent")))).Replies;
    });
}
