using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Events;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines.Snapshots;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Forks.ForkWorld;
using CoordinationService = Akka.Smr.Coordination.Coordination;

namespace Akka.Smr.Aggregates.Tests.Forks;

/// <summary>Tokens across forks, combined with handovers, repeated restores, older members and processes that keep running.</summary>
[Trait("Category", "Slow")]
public sealed class ForkTests
{
    // One aggregate in each half of the slices, so that a split moves exactly one of them.
    private static readonly string[] Ids =
        [.. Enumerable.Range(0, 20).Select(static number => $"order-{number}").DistinctBy(static id => 2 * Slices.Of(id) / Slices.Count)];

    [Fact]
    public void Effects_of_a_transaction_keep_their_keys_if_a_fork_loses_only_the_end_of_its_lock() => Run(
        Orders,
        Replacement.Restore,
        static world =>
        {
            var (attempt, shard) = (new AttemptId(world.System.Scheduler.Now.UtcTicks, Nonce: 1), $"{Orders}.1");
            Step[] steps = [new(0, StepKind.Command, new Fetch("a")), new(1, StepKind.Command, new Fetch("b"))];
            var locked = Send(new PrepareSteps([new(Ids[0], steps)], new AggregateAddress(Orders, Ids[1]), TimeSpan.FromHours(1)));
            var committed = Send(new CommitSteps([new(Ids[1], [new Step(2, StepKind.Command, new Add(1))])])
            {
                HoldsLocks = true,
                Tickets = [new Ticket(new AggregateAddress(Orders, Ids[0]), locked.Stamp)],
            });
            var backup = world.Backup();
            Assert.Empty(world.Calls);
            var keys = Finish();

            world.Restore(backup, resumes: false);
            world.Calls.Clear();
            world.Done(() => world.Region.ResumeAfterRestore());

            Assert.Equal(2, keys.Distinct().Count());
            Assert.Equal(keys, Finish());

            TransactionReply Send(TransactionMessage message) =>
                world.Done(() => world.Smr.Client(shard).Execute<TransactionReply>(message with { Attempt = attempt })).Value!;

            string[] Finish()
            {
                Send(new FinishLock(Ids[0], locked.Stamp, IsCommitted: true) { Stamp = committed.Stamp });
                return [.. world.KeysOf("a", attempts: 1).Distinct(), .. world.KeysOf("b", attempts: 1).Distinct()];
            }
        });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Effects_of_a_repeated_transaction_keep_their_keys_across_a_merge_and_a_split(int home) => Run(
        Orders,
        Replacement.Restore,
        world =>
        {
            world.Reshape(static region => region.Split(1));
            Commit();
            var added = world.Done(() => world.Region.Plan()).Value!.Slices.Max();
            world.Reshape(region => region.Merge(added, into: 1));
            Commit();
            world.Reshape(static region => region.Split(1));

            // Each move repeats one effect.
            world.Until(() => world.Calls.Count >= Ids.Length + 2);
            Assert.Distinct(Ids.Select(id => Assert.Single(world.KeysOf(id).Distinct())));

            void Commit() => Assert.True(world.Await(world.Smr.Transaction().WithIdempotencyKey(Orders, Ids[home], "key")
                .Execute(Orders, Ids[0], new Fetch(Ids[0])).Execute(Orders, Ids[1], new Fetch(Ids[1])).Commit()).IsDone);
        });

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    [Hazard(97)]
    [Hazard(98)]
    public void Versions_and_effect_keys_of_a_restored_region_move_with_their_aggregates(string state) => Run(
        Orders,
        Replacement.Restore,
        static world =>
        {
            Array.ForEach(Ids, id => world.Send(id, new Fetch(id)));
            var shared = Array.ConvertAll(Ids, id => world.Change(id, 1));
            var backup = world.Backup();
            var lost = Array.ConvertAll(Ids, id => world.Change(id, 2)).ToList();

            // The new shard has never been forked, and the second restore repeats the steps of the first.
            for (var restores = 0; restores < 2; restores++)
            {
                world.Restore(backup);
                world.Reshape(static region => region.Split(1));
                Assert.Equal(2, Ids.DistinctBy(id => world.Done(() => world.Region.Plan()).Value!.Slices[Slices.Of(id)]).Count());
                AssertOnlyNewVersionsFollow(shared);
            }

            // Both shards are forked with slices that they have received.
            (shared, backup) = (lost.TakeLast(Ids.Length).ToArray(), world.Backup());
            lost.AddRange(Ids.Select(id => world.Change(id, 4)));
            world.Restore(backup);
            var added = world.Done(() => world.Region.Plan()).Value!.Slices.Max();
            world.Reshape(region => region.Merge(added, into: 1));
            AssertOnlyNewVersionsFollow(shared);
            Assert.All(Ids, id => Assert.Single(world.KeysOf(id, attempts: 4).Distinct()));

            void AssertOnlyNewVersionsFollow(AggregateVersion[] before)
            {
                foreach (var (id, version) in Ids.Zip(before))
                {
                    Assert.True(world.Matches(id, version));
                    var next = world.Change(id, 3);
                    Assert.Equal(version.Sequence + 1, next.Sequence);
                    Assert.DoesNotContain(next, lost);
                    lost.Add(next);
                }
            }
        },
        $"state = {state}, awake-aggregates = 1");

    [Fact]
    [Hazard(98)]
    public void Backup_of_a_successor_that_is_restored_twice_repeats_no_index_or_position() => Run(Counter, Replacement.Restore, world =>
    {
        world.Restore(world.Backup());
        world.AddNumber(1);
        var backup = world.Backup();
        world.Restore(backup);
        var (index, position) = (world.AddNumber(2).Index, world.EventsAfter(0)[^1].Position);

        world.Restore(backup);
        world.AddNumber(3);

        Assert.Equal(SmrOutcome.Rejected, world.SumAtLeast(index).Outcome);
        Assert.Throws<SmrInvalidPositionException>(() => world.EventsAfter(position));
    });

    [Fact]
    public void Index_of_a_successor_without_commands_survives_the_next_fork() => Run(Counter, Replacement.Restore, world =>
    {
        world.AddNumber(1);
        world.Restore(world.Backup(), resumes: false);
        var index = world.SumAtLeast(1).Index;

        world.Restore(world.Backup());

        Assert.Equal(1, world.SumAtLeast(index).Value);
    });

    [Fact]
    [Hazard(97)]
    public void Recovery_by_an_older_caller_records_the_fork_and_a_later_restore_keeps_the_keys() => Run(
        Counter,
        Replacement.Restore,
        static world =>
        {
            world.Done(() => world.Client.Execute<int>(new Fetch("a")));
            var inspect = new RecoveryRequest(Counter, RecoveryStep.Inspect);
            var old = Request(world, inspect, static _ => true);
            var successor = old.Group with { Epoch = GroupEpochs.AfterRecovery(old.Group.Epoch, world.System.Scheduler.Now) };
            var fence = inspect with { Step = RecoveryStep.Fence, Successor = successor, Round = 1 };
            Request(world, fence, static report => report.Stage == SurvivorStage.Fenced);
            var found = fence with { Step = RecoveryStep.Found, Configuration = old.Configuration };
            Request(world, found, report => report.Group == successor);
            world.Settle();

            var backup = world.Backup();
            Assert.Equal((1, true), (ForksIn(backup).Forks.Count, ForksIn(backup).IsRecorded));
            world.Restore(backup);
            Assert.Equal(2, ForksIn(world.Backup()).Forks.Count);
            Assert.Single(world.KeysOf("a", attempts: 2).Distinct());
        });

    [Fact]
    public void Proxy_does_not_use_its_session_in_a_group_that_was_bootstrapped_again() => Run(Counter, Replacement.Bootstrap, world =>
    {
        var guest = Smr.Get(world.StartGuest("guest"));
        guest.StartProxy(Counter);
        world.Done(() => guest.Client(Counter).Execute<int>(new Add(1)));
        world.Replace();

        // The member's own proxy gets the same session id, and uses the guest's next sequence number.
        world.AddNumber(10);
        world.AddNumber(20);
        world.Done(() => guest.Client(Counter).Query<int>(new GetHistory()));

        Assert.Equal(130, world.Await(guest.Client(Counter).Execute<int>(new Add(100))).Value);
    });

    [Theory]
    [InlineData(Replacement.Restore)]
    [InlineData(Replacement.Bootstrap)]
    [Hazard(98)]
    public void Running_event_stream_continues_after_a_restore_and_fails_after_a_bootstrap(Replacement kind) => Run(Counter, kind, world =>
    {
        // The stream's stage completes its reads on other threads, which a simulation does not allow.
        var (client, reader) = GuestReader(world);
        world.AddNumber(1);
        var (position, _) = world.Await(reader.Next(new FeedPosition(0))).Value;
        world.EndPrefix();

        // The new feed passes the reader's position before the next read.
        world.Replace();
        world.AddNumber(2);
        world.AddNumber(3);
        world.Done(() => client.Query<int>(new GetHistory()));
        var (_, page) = world.Await(reader.Next(position)).Value;

        if (kind == Replacement.Bootstrap)
            Assert.IsType<SmrInvalidPositionException>(Assert.Single(page).Failure);
        else
            Assert.Equal(new Add(2), page.Find(static entry => !entry.EndsGap)!.Event);
    });

    [Fact]
    [Hazard(98)]
    public void Subscriber_of_a_lost_event_fails_and_cannot_commit_it() => Run(Counter, Replacement.Restore, world =>
    {
        var (client, reader) = GuestReader(world);
        world.AddNumber(1);
        world.Done(() => client.CommitEvents("mailer", 1));
        world.EndPrefix();
        world.AddNumber(2);
        var (position, page) = world.Await(reader.Next(Subscribe(world, reader))).Value;
        world.Done(() => client.CommitEvents("mailer", page[^1].Sequence));

        world.Replace();
        world.AddNumber(3);
        world.Done(() => client.Query<int>(new GetHistory()));

        Assert.IsType<SmrInvalidPositionException>(Assert.Single(world.Await(reader.Next(position)).Value.Item2).Failure);
        Assert.Equal(SmrOutcome.Failed, world.Await(client.CommitEvents("mailer", page[^1].Sequence)).Outcome);
        Assert.Equal(new Add(3), world.Await(reader.Next(Subscribe(world, reader))).Value.Item2[^1].Event);
    });

    [Fact]
    [Hazard(98)]
    public void Subscriber_that_has_only_waited_fails_after_a_bootstrap() => Run(Counter, Replacement.Bootstrap, world =>
    {
        var (client, reader) = GuestReader(world);
        world.AddNumber(1);
        world.Done(() => client.CommitEvents("mailer", 1));
        var (position, page) = world.Await(reader.Next(Subscribe(world, reader))).Value;
        Assert.Empty(page);

        world.Replace();
        world.AddNumber(2);
        world.AddNumber(3);
        world.Done(() => client.Query<int>(new GetHistory()));

        Assert.IsType<SmrInvalidPositionException>(Assert.Single(world.Await(reader.Next(position)).Value.Item2).Failure);
    });

    [Fact]
    public void Coordination_session_ends_when_its_store_is_bootstrapped_again() => Run(Store, Replacement.Bootstrap, world =>
    {
        var options = new SessionOptions { TimeToLive = TimeSpan.FromMinutes(1) };
        var old = world.Await(CoordinationService.Get(world.StartGuest("guest")).OpenSession(options));
        world.Replace();

        var other = world.Await(CoordinationService.Get(world.System).OpenSession(options));

        Assert.NotEqual(old.Id, other.Id);
        world.Until(() => old.Ended.IsCancellationRequested);
    });

    private static (SmrClient Client, FeedReader Reader) GuestReader(ForkWorld world)
    {
        var guest = Smr.Get(world.StartGuest("guest"));
        guest.StartProxy(Counter);
        return (guest.Client(Counter), new FeedReader(guest.Client(Counter), EventStreamOptions.Default));
    }

    private static FeedPosition? Subscribe(ForkWorld world, FeedReader reader) =>
        world.Await(reader.Next(new FeedPosition(After: null) { Subscription = "mailer" })).Value.Item1;

    /// <summary>Repeats a request to the replica until its report shows the expected state.</summary>
    private static SurvivorReport Request(ForkWorld world, RecoveryRequest request, Predicate<SurvivorReport> isDone)
    {
        var reports = new List<SurvivorReport>();
        var caller = world.System.ActorOf(Props.Create(() => new Caller(reports)));
        for (var attempts = 0; !reports.Exists(isDone); attempts++)
        {
            Assert.InRange(attempts, 0, 20);
            world.System.ActorSelection($"/system/{GroupPaths.Replica(Counter)}").Tell(request, caller);
            world.World.RunFor(TimeSpan.FromSeconds(1));
        }

        return reports[^1];
    }

    private static ForkHistory ForksIn(string backup)
    {
        var bytes = BackupFile.Open(backup, Counter).SnapshotPieces().First().Span;
        return SnapshotHeader.Decode(bytes.Slice(sizeof(int), BitConverter.ToInt32(bytes))).Forks;
    }

    private sealed class Caller(List<SurvivorReport> reports) : UntypedActor
    {
        protected override void OnReceive(object message) => reports.Add((SurvivorReport)message);
    }
}
