using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.TypedCalls;

/// <summary>Typed calls on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class TypedCallWorldTests
{
    private readonly PageLog _log = new();

    private Props Pages => Props.Create(() => new Page(_log));

    [Fact]
    public void Of_two_edits_with_one_version_one_is_done_across_a_split_and_its_retry_gets_the_first_reply_after_a_failover() =>
        SimulatedWorld.Run(1, world =>
        {
            var site = new AccountRegions(world, aggregate: Pages);
            var created = site.Await(Client(site).Execute<string>(Abe, new Edit("first"), new() { IfVersion = AggregateVersion.None }));
            var read = site.Await(Client(site, "n2").Query<string>(Abe, new ReadPage()));
            Assert.Equal(("first", created.Version, 1), (read.Value, read.Version, read.Version.Sequence));
            var before = site.Nodes.RunAdmin(static region => region.Plan()).Slices[400];
            site.Nodes.RunAdmin(region => region.Split(before));
            Assert.NotEqual(before, site.Nodes.Until(static plan => plan.Handovers.Count == 0, Long).Slices[400]);
            Task<AggregateResult<string>> Send(string through, string text) =>
                Client(site, through).Execute<string>(Abe, new Edit(text), new() { IfVersion = read.Version, Key = text });

            var results = site.Nodes.Nodes.Select(node => Send(node, node)).ToList().ConvertAll(site.Await);

            var winner = $"n{results.FindIndex(static result => result.IsDone) + 1}";
            var done = Assert.Single(results, static result => result.Failure != SmrFailure.Conflict);
            Assert.Equal(($"{read.Version}", read.Version with { Sequence = 2 }), (done.Value, done.Version));
            site.Nodes.RestartAll();
            world.RunFor(TimeSpan.FromSeconds(10));
            Assert.Equal(done, site.Await(Send("n3", winner)));
            Assert.Equal(winner, site.Await(Client(site).Query<string>(Abe, new ReadPage())).ValueOrThrow());
        });

    [Fact]
    public void Refusal_keeps_its_value_in_retries_by_key_and_by_session_and_in_a_transaction() => SimulatedWorld.Run(2, world =>
    {
        var site = new AccountRegions(world, aggregate: Pages);
        foreach (var (size, expected) in new (int, (SmrFailure, object?))[]
            { (1, (SmrFailure.Refused, new NoPage("x"))), (-1, (SmrFailure.Threw, null)) })
        {
            var (command, name) = (new Protest(size), $"first{size}");
            foreach (var node in site.Nodes.Nodes)
            {
                var typed = site.Await(Client(site, node).Execute(Ann, command, new() { Key = name }));
                var asked = new object[] { command, new SmrKeyedCommand(command, name), new SmrCommand(command, $"s{name}", 1) }
                    .Select(message => (SmrCommandFailedException)site.Await(site.Send(Ann, message, node)));
                var transaction = site.Await(site.On(node).Transaction().WithIdempotencyKey(Orders, Bob, name)
                    .Execute(Orders, Bob, new Edit("text")).Execute(Orders, Ann, command).Commit());

                Assert.Equal(expected, (typed.Failure, typed.RefusalValue));
                Assert.All(asked, failed => Assert.Equal(expected, (failed.Failure, failed.RefusalValue)));
                Assert.Equal(expected, (transaction.Failure, transaction.RefusalValue));
            }

            var first = site.Await(Client(site).Execute(Ann, new Edit("other"), new() { Key = name })).FirstOutcome!;
            Assert.Equal(expected, (first.Failure, first.RefusalValue));
        }

        var conflict = site.Await(site.On().Transaction().Expect(Orders, Ann, new(1, 1)).Execute(Orders, Bob, new Edit("text")).Commit());
        Assert.Equal(SmrFailure.Conflict, conflict.Failure);
        Assert.Equal(new NoPage(Bob), site.Await(Client(site).Query<string>(Bob, new ReadPage())).RefusalValue);
        Assert.Equal(SmrRejection.NotHandled, site.Await(Client(site).Execute(Bob, new ReadPage())).Rejection);
        Assert.Equal(SmrRejection.NotHandled, site.Await(Client(site).Query<string>(Bob, new Edit("text"))).Rejection);
        Assert.Equal(UnknownReason.UnreadableReply, site.Await(Client(site).Execute<int>(Bob, new Edit("text"))).Unknown);
    });

    [Fact]
    public void Typed_query_and_command_wait_for_a_lock_and_see_the_version_after_it() => SimulatedWorld.Run(3, world =>
    {
        var site = new AccountRegions(world, aggregate: Pages);
        var first = site.Await(Client(site).Execute(Ann, new Edit("first"))).Version;
        var attempt = site.Lock(Ann, new Edit("locked"), Bob);
        attempt.Commit(new Edit("home"));

        var stale = site.Await(Client(site).Query<string>(Ann, new ReadPage(), ReadConsistency.Local));
        var (query, edit) = (
            Client(site, "n2").Query<string>(Ann, new ReadPage()),
            Client(site, "n3").Execute(Ann, new EditSlowly("late"), new() { IfVersion = first }));
        world.RunFor(TimeSpan.FromMilliseconds(500));
        attempt.Finish();

        Assert.Equal(("first", first), (stale.Value, stale.Version));
        Assert.Equal(("locked", first with { Sequence = 2 }), (site.Await(query).Value, site.Await(query).Version));
        Assert.Equal(SmrFailure.Conflict, site.Await(edit).Failure);
        Assert.Empty(_log.SlowEdits);
    });

    [Fact]
    public void Metadata_reaches_the_feed_and_effects_and_is_inherited_by_retried_timers_and_results() => SimulatedWorld.Run(4, world =>
    {
        var calls = new List<EffectCall>();
        var nodes = new SimulatedRegion(world, 3) { Aggregate = Pages, Effects = Props.Create(() => new Stamper(calls)) }.StartAll();
        var (smr, metadata) = (Smr.Get(world["n1"].System), new Dictionary<string, string> { ["user"] = "ann", ["correlation"] = "c" });
        _log.IsBroken = true;
        var activity = new Activity("request").Start();
        var (call, transaction) = (
            smr.Aggregates(Orders).Execute(Abe, new Publish(), new() { Metadata = metadata }),
            smr.Transaction().WithMetadata(metadata)
                .Execute(Orders, Ann, new Edit("a")).Execute(Orders, Bob, new EditSlowly("b")).Commit());
        activity.Stop();

        var cause = $"causation={Orders}/{Abe}/{world.RunUntil(call, Long).Version}";
        Assert.Equal(["none ann", "none ann"], world.RunUntil(transaction, Long).Replies);
        world.RunFor(TimeSpan.FromSeconds(3));
        _log.IsBroken = false;
        world.RunFor(TimeSpan.FromSeconds(5));
        nodes.Ask<string>(Bea, new Edit("plain"));

        var own = $"correlation=c traceparent={activity.Id} user=ann";
        Assert.Equal($"{cause} {own}", Show(Assert.Single(calls).Metadata));
        var inherited = $"{cause} correlation=c user=ann";
        Assert.Equal(
            [$"a: {own}", $"b: {own}", "plain: ", $"published: {own}", $"result: {inherited}", $"timer: {inherited}"],
            nodes.Events().Select(static one => $"{((Edited)one.Event).Text}: {Show(one.Metadata)}").Order(StringComparer.Ordinal));

        static string Show(IReadOnlyDictionary<string, string> entries) => string.Join(' ', entries.Select(e => $"{e.Key}={e.Value}"));
    });

    private static AggregateClient Client(AccountRegions site, string node = "n1") => site.On(node).Aggregates(Orders);

    private sealed class Stamper(List<EffectCall> calls) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            calls.Add((EffectCall)message);
            Sender.Tell(new Stamp("result"));
        }
    }
}
