using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.History.Tests;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Xunit;
using static Akka.Smr.Ledger.Tests.Support.LedgerWorld;

namespace Akka.Smr.Ledger.Tests.Groups;

/// <summary>Follows a group that runs on the client node, and a region.</summary>
[Trait("Category", "Slow")]
public sealed class AuditTrailTests
{
    private const string Source = "source";

    [Theory]
    [InlineData(1UL)]
    [SoakData(2UL)]
    public void Each_event_is_one_entry_while_followers_are_killed_and_paused(ulong seed) => Run(
        static ledger =>
        {
            var events = Enumerable.Range(0, 60).Select(static i => $"{i}".PadRight(i % 20 < 3 ? 40_000 : 0)).ToList();
            var random = ledger.World.RandomOf("faults");
            foreach (var batch in events.Chunk(6))
            {
                Publish(ledger, batch[..3]);
                ledger.World.RunFor(TimeSpan.FromMicroseconds(random.Next(4000)));
                var (node, isKilled) = (ledger.World[random.Pick(Members)], random.Chance(0.5));
                (isKilled ? (Action)node.Kill : node.Pause)();
                Publish(ledger, batch[3..]);
                ledger.RunFor(3);
                (isKilled ? (Action)(() => ledger.Restart(node.Name)) : node.Resume)();
            }

            ledger.RunFor(8);
            Assert.Equal(events, ledger.Entries());
            new LedgerVerifier(ledger.Policy).Verify(Bytes("7"), ledger.Await(ledger.Client.ProveEvent(Bytes("7")))!);
            Assert.Null(ledger.Await(ledger.Client.ProveEvent(Bytes("60"))));
        },
        FollowEverywhere,
        seed);

    [Fact]
    public void Restored_ledger_gets_its_events_again_and_a_rolled_back_source_leaves_one_gap() => Run(
        static ledger =>
        {
            Publish(ledger, "a");
            ledger.RunFor(3);
            var (backup, volume) = (ledger.Backup(), new VolumeImage(ledger.World["p"].Disk));
            Publish(ledger, "b");
            ledger.RunFor(0.1);
            ledger.Restore(backup);
            ledger.RunFor(8);
            Assert.Equal(["a", "b"], ledger.Entries());

            ledger.Kill("p");
            volume.WriteTo(ledger.World["p"].Disk);
            ledger.Restart("p");
            Publish(ledger, "c");
            ledger.RunFor(10);
            Assert.Equal(["a", "b", "c"], ledger.Entries());
            Assert.Equal("akka.smr/gap@v1\ngroup source\nfeed 0\nrecorded 2\nresumes-after 0\n", ledger.Entries(reserved: true)[^1]);
            Assert.Equal(1, ledger.Await(new LedgerVerifier(ledger.Policy).Audit(ledger.Client)).Gaps);
        },
        FollowEverywhere);

    [Fact]
    public void Event_that_cannot_be_an_entry_stops_the_trail_with_a_warning() => Run(
        static ledger =>
        {
            Publish(ledger, "akka.smr/x", "later");
            ledger.RunFor(5);
            Assert.Empty(ledger.Entries());
            Assert.Contains("ledger audit) has stopped", ledger.WarningOf("n1"));
            Assert.NotNull(ledger.Await(Smr.Get(ledger.World["p"].System).Status(Source)).PackageWarning);
            ledger.Await(ledger["n1"].Unfollow(Source));
            Assert.Null(ledger.WarningOf("n1"));
        },
        FollowEverywhere);

    [Fact]
    public void Trail_that_is_cancelled_during_an_append_logs_no_error() => Run(
        static ledger =>
        {
            var (system, errors, isAppending) = (ledger.World["p"].System, new List<object>(), false);
            system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Recorder(errors))), typeof(Event.Error));
            Smr.Get(system).Start(Source, Props.Create<Publisher>());
            Publish(ledger, "a");
            using var stop = new CancellationTokenSource();
            var trail = ledger.Client.Follow(Source, _ => BitConverter.GetBytes(isAppending = true), cancellationToken: stop.Token);
            ledger.World.RunUntil(() => isAppending, TimeSpan.FromSeconds(30));
            stop.Cancel();
            ledger.RunFor(2);

            Assert.Empty(errors);
            Assert.True(trail.IsCanceled);
        },
        static ledger => ledger.Settings = $"akka.smr.groups.{Source}.members = {SimulatedSites.List("p")}");

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Purge_leaves_the_proofs_of_hashes_valid_and_names_a_ledger_that_has_the_events()
    {
        const string Secret = "Ann lives at 12 Elm Street";
        await using var nodes = new HistoryNodes();
        nodes.Overrides = $"akka.smr.groups.audit.members = [{nodes.Member(1)}]\nakka.smr.groups.plain.members = [{nodes.Member(1)}]";
        var (ledgers, settings) = (ReplicatedLedgers.Get(nodes.Start().Smr.System), new LedgerSettings(PolicyOf("n1", 1), [Key("n1")]));
        var (hashed, plain) = (ledgers.Start("audit", settings), ledgers.Start("plain", settings));
        var entry = LedgerEntry.SaltedHash(Bytes("a salt in the event"), Bytes(Secret));
        await nodes.Send("ann", new Write(Secret, Tag: "a salt in the event"));
        _ = hashed.FollowRegion(HistoryNodes.Region, Encode, static one => Bytes((one.Event as Written)?.Tag ?? "no personal data"));
        await Proof(hashed, entry);

        await nodes.History.Erase("ann", nodes.Deadline);
        await Polling.Until("the trail has released the events", () => nodes.History.Purge(nodes.Deadline), static one => one.IsComplete);
        Assert.Empty(await LedgersInPurge());
        Assert.Empty(nodes.FilesWith(Secret).Concat(nodes.FilesWith("a salt in the event")));
        var afterwards = await Proof(hashed, entry);
        new LedgerVerifier(settings.Policy).Verify(entry, afterwards!);

        using var stop = new CancellationTokenSource();
        var trail = plain.FollowRegion(HistoryNodes.Region, Encode, cancellationToken: stop.Token);
        await nodes.Send("bob", new Write("public"));
        await Proof(plain, Bytes("public"));
        Assert.Contains("ledger plain", Assert.Single(await LedgersInPurge()));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => trail);
        await hashed.Unfollow(HistoryNodes.Region);
        await Assert.ThrowsAsync<InvalidOperationException>(() => plain.Unfollow(HistoryNodes.Region));
        await plain.Unfollow(HistoryNodes.Region, omitFromPurges: true);
        Assert.Empty(await LedgersInPurge());

        async Task<IEnumerable<string>> LedgersInPurge() =>
            (await nodes.History.Purge(nodes.Deadline)).OutOfReach.Where(static text => text.Contains("ledger", StringComparison.Ordinal));

        static byte[] Encode(AggregateEvent one) => Bytes((one.Event as Written)?.Text ?? one.Event.GetType().Name);

        Task<LedgerProof?> Proof(LedgerClient ledger, byte[] bytes) =>
            Polling.Until("the event is an entry", () => nodes.Retry(() => ledger.ProveEvent(bytes)), static proof => proof is not null);
    }

    private static void FollowEverywhere(LedgerWorld ledger)
    {
        ledger.Settings = $"akka.smr.groups.{Source}.members = {SimulatedSites.List("p")}";
        ledger.OnStart = node =>
        {
            var smr = Smr.Get(node.System);
            _ = node.Name == "p" ? smr.Start(Source, Props.Create<Publisher>()) : smr.StartProxy(Source);
            _ = ledger[node.Name].Follow(Source, static envelope => Bytes((string)envelope.Event));
        };
    }

    private static void Publish(LedgerWorld ledger, params string[] events) => Assert.All(
        ledger.Await(Task.WhenAll(events.Select(text => Smr.Get(ledger.World["p"].System).Client(Source).Execute<bool>(text)))),
        static result => result.ValueOrThrow());

    private sealed class Recorder(List<object> messages) : UntypedActor
    {
        protected override void OnReceive(object message) => messages.Add(message);
    }

    private sealed class Publisher : TableStateMachine
    {
        public Publisher() => Command<string>(text =>
        {
            Publish(text);
            return true;
        });
    }
}
