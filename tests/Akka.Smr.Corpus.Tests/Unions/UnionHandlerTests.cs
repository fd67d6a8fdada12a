using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Akka.Smr.Corpus.Tests.Unions;

/// <summary>Tests which handler gets a union or one of its cases, and when the leader admits such a message.</summary>
public sealed class UnionHandlerTests
{
    private const string Hold = "akka.smr-upgrade.hold-feature-level = 10";
    private const string NeedsLevel = "needs feature level 11";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Case_reaches_the_handler_of_its_union_and_a_union_that_of_its_case(bool isActor) => UnionCluster.Run(isActor, cluster =>
    {
        Assert.Equal("union Open", cluster.Execute<string>(new Open("a")).Done());
        Assert.Equal("pay 5", cluster.Execute<string>(new Payment(new Pay(5))).Done());
        Assert.Equal("union Shut", cluster.Execute<string>(new Optional<Shut>(new Shut("a"))).Done());
        cluster.Execute<string>(new Payment(new Refund(5))).Is(SmrOutcome.Rejected, $"no handler for {typeof(Payment)} that holds");
        cluster.Execute<string>(default(Payment)).Is(SmrOutcome.Rejected, "no handler");
        cluster.Execute<string>(new AskSeen()).Is(SmrOutcome.Rejected, "as a query");

        cluster.Restart("n2");
        cluster.Lead("n2");

        Assert.Equal("union Open;pay 5;union Shut;", cluster.Query<string>(new AskSeen()).Done());
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Timers_effects_and_their_results_are_converted(bool isActor) => UnionCluster.Run(isActor, static cluster =>
    {
        cluster.Execute<string>(new Schedule(new Open("a"))).Done();
        cluster.AwaitSeen("union Open;");
        cluster.Execute<string>(new Schedule(new Payment(new Pay(1)))).Done();
        cluster.AwaitSeen("union Open;pay 1;");
        cluster.Execute<string>(new RunEffect(new Print(new Shut("a")))).Done();
        cluster.AwaitSeen("union Open;pay 1;union Shut;");
        cluster.Execute<string>(new RunEffect(new Payment(new Refund(2)))).Done();
        cluster.AwaitSeen("union Open;pay 1;union Shut;pay -2;");
    });

    [Fact]
    public void Handler_of_object_keeps_the_messages_that_it_matches() => UnionCluster.Run(
        isActor: true,
        static cluster =>
        {
            Assert.Equal("object Open", cluster.Execute<string>(new Open("a")).Done());
            Assert.Equal("object Payment", cluster.Execute<string>(new Payment(new Pay(1))).Done());
            Assert.Equal("union Open", cluster.Execute<string>(new Request(new Open("a"))).Done());
        },
        extra: Clerk.Extra.Objects);

    [Fact]
    public void Event_reaches_its_handler_and_its_tags_in_either_form() => UnionCluster.Run(isActor: false, static cluster =>
    {
        object[] events = [new Open("a"), new Request(new Open("b")), new Payment(new Pay(3)), new FormerPay(4)];
        Array.ForEach(events, one => cluster.Execute<string>(new Store(one)).Done());
        cluster.Restart("n2");
        cluster.Lead("n2");

        var stored = cluster.Await(cluster.Aggregates.Events("one").ToListAsync().AsTask());

        Assert.Equal("union Open;union Open;pay 3;pay 4;", cluster.Seen);
        Assert.Equal([typeof(Open), typeof(Request), typeof(Pay), typeof(Pay)], stored.Select(static one => one.Event.GetType()));
        Assert.Equal(["request a", "request b", "", ""], stored.Select(static one => string.Join(' ', one.Tags)));
    });

    [Fact]
    public void Aggregate_test_converts_commands_and_given_events()
    {
        var desk = AggregateTest.Of<Desk>().Given(new Shut("a"), new Payment(new Pay(1)));

        Assert.Equal("union Open", desk.When(new Open("a")).Reply);
        Assert.Equal("union Shut;pay 1;union Open;", desk.State<string>());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Hold_at_level_10_logs_nothing_that_needs_a_conversion(bool isActor) => UnionCluster.Run(
        isActor,
        cluster =>
        {
            cluster.Execute<string>(new Open("a")).Is(SmrOutcome.Rejected, NeedsLevel);
            cluster.Execute<string>(new Payment(new Pay(1))).Is(SmrOutcome.Rejected, NeedsLevel);
            var timer = cluster.Execute<string>(new Schedule(new Open("a")));
            timer.Is(isActor ? SmrOutcome.Failed : SmrOutcome.Rejected, isActor ? "its message has no command handler" : NeedsLevel);
            if (!isActor)
                cluster.Execute<string>(new Store(new Open("a"))).Is(SmrOutcome.Rejected, NeedsLevel);
            cluster.Execute<string>(new Request(new Shut("a"))).Done();

            Assert.Equal("union Shut;", cluster.Query<string>(new AskSeen()).Done());
        },
        Hold);

    [Fact]
    public void Union_is_held_back_while_a_member_lacks_the_handler_of_its_case() => UnionCluster.Run(isActor: true, static cluster =>
    {
        cluster.Restart("n1", Clerk.Extra.Refunds);
        cluster.Restart("n2", Clerk.Extra.Refunds);
        cluster.Lead("n1");
        cluster.Execute<string>(new Payment(new Pay(1))).Done();
        cluster.Execute<string>(new Payment(new Pay(2))).Done();

        cluster.Execute<string>(new Payment(new Refund(3))).Is(SmrOutcome.Rejected, "n3 can't run it");
        cluster.Restart("n3", Clerk.Extra.Refunds);
        cluster.Lead("n3");

        Assert.Equal("refund 3", cluster.Execute<string>(new Payment(new Refund(3))).Done());
    });

    [Fact]
    public void Idempotency_key_tells_cases_with_the_same_members_apart() => UnionCluster.Run(isActor: true, static cluster =>
    {
        Assert.True(cluster.Await(cluster.Actor.ExecuteWithKey<string>(new Open("a"), "key")).IsDone);

        Assert.True(cluster.Await(cluster.Actor.ExecuteWithKey<string>(new Open("a"), "key")).IsDone);
        Assert.Equal(SmrRejection.KeyReused, cluster.Await(cluster.Actor.ExecuteWithKey<string>(new Shut("a"), "key")).Rejection);
        Assert.Equal("union Open;", cluster.Seen);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Restricted_payload_types_include_only_the_cases_of_a_declared_union(bool isActor) => UnionCluster.Run(
        isActor,
        static cluster =>
        {
            cluster.Execute<string>(new Request(new Open("a"))).Done();
            cluster.Execute<string>(new Shut("a")).Done();

            cluster.Execute<string>(new Payment(new Pay(1))).Is(SmrOutcome.Rejected, $"the type {typeof(Payment)}, which");
            cluster.Execute<string>(new ReplyWith(new Refund(1))).Is(SmrOutcome.Rejected, $"the type {typeof(Refund)}, which");
        },
        "akka.smr.restrict-payload-types = on");
}
