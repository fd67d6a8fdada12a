using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Regions.Histories;
using Akka.Smr.Aggregates.Regions.Rebuilds;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Histories;

public sealed class AggregateEventsTests
{
    // Slice 400 begins in shard 1, and a split of that shard moves it.
    private static readonly string[] OfOneBucket =
    [
        .. Enumerable.Range(0, int.MaxValue).Select(static number => $"id-{number}").Where(static id => Slices.BucketOf(id) == 400).Take(4),
    ];

    private static readonly string Ann = OfOneBucket[0], Bob = OfOneBucket[1], Cat = OfOneBucket[2], Unknown = OfOneBucket[3];

    [Theory]
    [InlineData("state = memory, awake-aggregates = 1000")]
    [InlineData("state = disk, awake-aggregates = 1")]
    public void Events_and_past_states_survive_a_split_a_merge_a_restart_and_the_end(string settings) => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, settings);
        List<AggregateVersion> versions = [region.Execute(Ann, new Note([1], Padding: 40_000))];
        region.Execute(Bob, new Note([7, 8], Ends: true, Padding: 30_000));
        region.Execute(Ann, new FetchLater(1000));
        region.Reshape(static admin => admin.Split(1));
        versions.Add(region.Execute(Ann, new Note([2], Padding: 40_000)));
        region.Execute(Cat, new Note([9], Ends: true));
        region.Reshape(static admin => admin.Merge(3, into: 1));
        region.Restart();
        versions.Add(region.Execute(Ann, new Note([3])));

        Assert.Equal(["1 2 3", "3", "", "7 8", "9", ""], [.. All()]);
        Assert.Equal(versions, region.Events(Ann).Select(static one => one.Version));
        Assert.Equal(["orders/1", "orders/3", "orders/1"], region.Events(Ann).Select(static one => one.Key.Split(':')[0]));
        Assert.Equal(["", "1", "1 2", "1 2 3"], Enumerable.Range(0, 4).Select(sequence => region.At(Ann, sequence).Value));
        Assert.Equal(versions[1], region.At(Ann, 2).Version);
        Assert.Equal("7", region.At(Bob, 1).Value);
        Assert.Contains("its last event before that is 3", region.At(Ann, 4).Detail);

        IEnumerable<string> All() => new[] { (Ann, 0), (Ann, 2), (Ann, 3), (Bob, 0), (Cat, 0), (Unknown, 0) }
            .Select(read => region.Numbers(read.Item1, after: read.Item2));
    });

    [Fact]
    public void Reused_id_has_only_its_last_aggregate_and_an_erased_one_only_its_erasure() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world);
        var earlier = region.Execute(Ann, new Note([1]));
        region.Execute(Ann, new Note([2], Ends: true));
        Assert.Equal(("1", earlier), (region.At(Ann, earlier).Value, region.At(Ann, earlier).Version));
        var later = region.Execute(Ann, new Note([3]));
        Assert.Equal(["3", "3"], [region.Numbers(Ann), region.At(Ann, later).Value!]);
        Assert.All([earlier, later with { Incarnation = 0 }], other => Assert.Contains("id was used again", region.At(Ann, other).Detail));

        region.Execute(Ann, new EraseAggregate());
        Assert.Equal(nameof(AggregateErased), region.Numbers(Ann));
        Assert.Contains("it was erased", region.At(Ann, 1).Detail);

        region.Execute(Bob, new Note([4], Ends: true));
        region.Execute(Bob, new EraseAggregate());
        Assert.Equal(nameof(AggregateErased), region.Numbers(Bob));

        region.Execute(Ann, new Note([5]));
        Assert.Equal("5", region.Numbers(Ann));
    });

    [Fact]
    public void Purged_events_stay_hidden_and_do_not_break_the_chain_of_their_bucket() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world);
        region.Execute(Bob, new Note([7, 8], Ends: true, Padding: 30_000));
        region.Execute(Ann, new Note([1, 2], Ends: true, Padding: 30_000));
        region.Execute(Cat, new Note([9]));
        region.Execute(Ann, new Note([3]));
        region.Execute(Ann, new EraseAggregate());

        Assert.Empty(region.Await(region.Client.Purge()).Remaining);

        Assert.Equal([nameof(AggregateErased), "7 8", "9", ""], OfOneBucket.Select(id => region.Numbers(id)));
        Assert.Contains("it was erased", region.At(Ann, 1).Detail);
        Assert.Equal("7", region.At(Bob, 1).Value);
    });

    [Fact]
    public void Unlinked_events_of_a_reused_or_erased_id_stay_hidden() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, recorded: "unlinked.disks");

        Assert.Equal("3", region.Numbers("reused"));
        Assert.Equal(nameof(AggregateErased), region.Numbers("erased"));
        Assert.Contains("it was erased", region.At("erased", 1).Detail);
        Assert.Equal(nameof(AggregateErased), region.Numbers("ended and erased"));
        Assert.Equal("5", region.Numbers("erased and reused"));
        Assert.Equivalent(new[] { Ann, Bob, Cat, "reused", "erased and reused" }, region.AllIds(), strict: true);
    });

    [Fact]
    public void Unlinked_events_are_found_and_their_version_matches_until_the_next_event() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world, recorded: "unlinked.disks");
        Assert.Equal("1 2", region.At(Ann, 2).Value);
        region.Restart();

        var old = region.Events(Ann)[^1].Version;
        Assert.Equal(new AggregateVersion(0, 2), old);
        var replied = region.Execute(Ann, new FetchLater(1000));
        Assert.Equal(["1 2", "1 2", null], new[] { old, replied, old with { Incarnation = 999 } }.Select(one => region.At(Ann, one).Value));
        var current = region.Execute(Ann, new Note([3]), ifVersion: old);
        region.Execute(Cat, new Note([9], Ends: true));

        Assert.Equal(["1 2 3", "7", "8 9", ""], OfOneBucket.Select(id => region.Numbers(id)));
        Assert.Equal(current, region.Events(Ann)[^1].Version);
        Assert.NotEqual(0, current.Incarnation);
        foreach (var stale in new[] { old, current with { Incarnation = 0 } })
            Assert.Equal(SmrFailure.Conflict, region.Await(region.Client.Execute(Ann, new Note([4]), new() { IfVersion = stale })).Failure);
    });

    [Theory]
    [InlineData(RecordedRegion.Hold)]
    [InlineData("")]
    public void Events_that_version_1_4_has_stored_give_each_aggregate_its_state(string hold) => SimulatedWorld.Run(1, world =>
    {
        RecordedRegion.Open(world, "half-switched.disks", [], hold).StartAll();
        world.RunFor(TimeSpan.FromSeconds(10));
        var client = Smr.Get(world["n1"].System).Aggregates("orders");
        foreach (var id in RecordedRegion.Ids)
        {
            var version = Await(client.Execute(id, new Put(10))).Version;

            var events = Await(client.Events(id).ToListAsync().AsTask());

            // A recorded command has put the amount 2 into the state without an event.
            var amounts = Await(client.Query<int[]>(id, new GetAmounts())).Value!.Where(static amount => amount != 2);
            Assert.Equal(Enumerable.Range(1, (int)version.Sequence), events.Select(static one => (int)one.Sequence));
            Assert.Equal(amounts, events.Select(static one => one.Event).OfType<WasPut>().Select(static put => put.Amount).Order());
            Assert.Equal(amounts, Await(client.QueryAt<int[]>(id, new GetAmounts(), version.Sequence)).Value);
        }

        Assert.Equal(0, Await(client.Events("ann").ToListAsync().AsTask())[0].Version.Incarnation);

        T Await<T>(Task<T> task) => world.RunUntil(task, TimeSpan.FromMinutes(1));
    });

    [Fact]
    public void Steps_of_one_transaction_are_linked_also_across_an_end() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world);
        region.Execute(Ann, new Note([1]));
        region.Execute(Bob, new Note([5]));

        var result = region.Await(region.Smr.Transaction()
            .Execute("orders", Ann, new Note([2])).Execute("orders", Ann, new Note([3], Ends: true))
            .Execute("orders", Bob, new Note([6], Ends: true)).Execute("orders", Bob, new Note([7])).Execute("orders", Bob, new Note([8]))
            .Execute("orders", AccountRegions.Bob, new Note([9])).Commit());

        Assert.Equal(["1 2 3", "7 8"], [region.Numbers(Ann), region.Numbers(Bob)]);
        Assert.Equal(result.Versions[4], region.Events(Bob)[^1].Version);
        Assert.Equal(result.Id, region.Events(Ann)[^1].TransactionId);
    });

    [Fact]
    public void Events_wait_for_an_acknowledged_transaction_and_pass_an_aborted_one() => SimulatedWorld.Run(1, world =>
    {
        var bank = new AccountRegions(world);
        var client = bank.On().Aggregates(AccountRegions.Orders);
        bank.Fill(1, AccountRegions.Ann, AccountRegions.Ann);
        bank.Lock(AccountRegions.Ann, new Deposit(5), home: AccountRegions.Bob).Finish();
        bank.Lock(AccountRegions.Ann, new Deposit(10), home: AccountRegions.Bob, resolveAfterSeconds: 2).Commit(new Deposit(10));

        var events = bank.Await(client.Events(AccountRegions.Ann).ToListAsync().AsTask());

        Assert.Equal([1, 2, 3], events.Select(static one => one.Sequence));
        Assert.Equal(12, bank.Await(client.QueryAt<int>(AccountRegions.Ann, new GetBalance(), 3)).Value);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Deleted_events_fail_the_read_and_name_the_first_one_left(bool isLinked) => SimulatedWorld.Run(1, world =>
    {
        var region = LongFeed(world, "group.feed.max-bytes = 128 KiB", isLinked);
        world.RunFor(TimeSpan.FromSeconds(5));

        var gone = Assert.Throws<SmrEventsGoneException>(() => region.Events(Ann));

        Assert.InRange(gone.FirstLeft, 2, 8);
        Assert.Equal(string.Join(' ', Enumerable.Range(1, 8).Skip((int)gone.FirstLeft - 1)), region.Numbers(Ann, gone.FirstLeft - 1));
        Assert.Contains("no longer retained", region.At(Ann, 8).Detail);
        Assert.Empty(region.Events(Unknown));
    });

    [Fact]
    public void Restored_region_continues_the_events_under_a_new_incarnation()
    {
        using var folder = new TemporaryFolder();
        var backup = Path.Combine(folder.Path, "orders.backup").Replace('\\', '/');
        SimulatedWorld.Run(1, world =>
        {
            var region = new JournalRegion(world);
            region.Execute(Ann, new Note([1, 2], Padding: 35_000));
            region.Execute(Bob, new Note([7], Ends: true));
            region.Await(region.Nodes.Operator("n1").Backup(backup));
        });
        SimulatedWorld.Run(2, world =>
        {
            var region = new JournalRegion(world, $"restore-from = \"{backup}\"");
            region.Nodes.RunAdmin(static admin => admin.ResumeAfterRestore());
            var current = region.Execute(Ann, new Note([3]), ifVersion: region.Events(Ann)[^1].Version);

            Assert.Equal(["1 2 3", "7"], [region.Numbers(Ann), region.Numbers(Bob)]);
            Assert.Equal([false, false, true], region.Events(Ann).Select(one => one.Version.Incarnation == current.Incarnation));
        });
    }

    [Fact]
    public void Long_history_is_read_in_segments_that_are_not_kept() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world);
        foreach (var numbers in Enumerable.Range(1, 1200).Chunk(200))
            region.Execute(Ann, new Note(numbers));
        var (feeds, newest) = (new ShardFeeds(region.Smr, "orders"), new ShardFeedOffset(1, 1200));
        var events = new EventSequence(feeds, Ann, maxBytes: 0);

        world.RunUntil(events.Append(feeds.OfAggregate(newest, expected: 1, default)), TimeSpan.FromMinutes(1));

        var read = region.Await(events.Skip(300, default).Select(static one => (int)one.Sequence).ToListAsync().AsTask());
        Assert.Equal(Enumerable.Range(301, 900), read);
        Assert.Equal(string.Join(' ', Enumerable.Range(1, 1100)), region.At(Ann, 1100).Value);
        Assert.Equal(RebuildOutcome.Unchanged, region.Await(region.Client.RebuildOne(Ann, version: 1)).Outcome);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Rebuild_of_a_long_feed_follows_links_unless_events_lack_them(bool isLinked) => SimulatedWorld.Run(1, world =>
    {
        var region = LongFeed(world, "", isLinked);
        var feeds = new FeedHistory(region.Smr, "orders", windowBytes: 1000);
        var location = region.Nodes.Ask<AggregateReport>(Bob, new InspectAggregate { OnlyLocation = true }).Location!;
        Assert.Equal(1, region.Await(feeds.For(location, isAlone: false).RowsOf(Bob, [1], default)).Last);
        world.RunFor(TimeSpan.FromMinutes(3));

        // Without shards to wait for, a new window has no events.
        Assert.Equal(isLinked ? 1 : 0, region.Await(feeds.For(location, isAlone: false).RowsOf(Bob, [], default)).Last);
    });

    [Fact]
    public void Proxy_reads_events_but_no_past_state_and_a_command_is_no_query() => SimulatedWorld.Run(1, world =>
    {
        var region = new JournalRegion(world);
        region.Execute(Ann, new Note([1, 2]));
        region.Nodes.AddNode("n4", "");
        region.Nodes.StartProxy("n4");
        var proxy = Smr.Get(world["n4"].System).Aggregates("orders");

        Assert.Equal(2, region.Await(proxy.Events(Ann).CountAsync().AsTask()));
        Assert.Contains("only a proxy", region.Await(proxy.QueryAt<string>(Ann, new GetNotes(), 1)).Detail);
        Assert.Equal(SmrRejection.NotHandled, region.Await(region.Client.QueryAt<int>(Ann, new Note([3]), 1)).Rejection);
        Assert.Throws<ArgumentOutOfRangeException>(() => proxy.Events(Ann, after: -1));
    });

    [Fact]
    public void Largest_links_fit_the_reserved_bytes_and_are_read_back()
    {
        var (far, at) = (new ShardFeedOffset(int.MaxValue, long.MaxValue), new ShardFeedOffset(1, 5));
        var links = new EventLinks(long.MinValue, far, far);
        var payload = EventCodec.WritePayload([1], new AggregateEvent(Ann, 1, ""));

        var linked = links.AppendTo(payload, at);

        Assert.InRange(linked.Length - payload.Length, 1, EventLinks.MaxBytes);
        Assert.Equal(links, new FeedEvent(at, 0, linked).Links);
    }

    /// <summary>Returns a region with eight large events of Ann, and then one of Bob.</summary>
    private static JournalRegion LongFeed(SimulatedWorld world, string settings, bool isLinked)
    {
        if (!isLinked)
            return new JournalRegion(world, settings, recorded: "unlinked-long.disks");
        var region = new JournalRegion(world, settings);
        for (var number = 1; number <= 8; number++)
            region.Execute(Ann, new Note([number], Padding: 50_000));
        region.Execute(Bob, new Note([1]));
        return region;
    }
}
