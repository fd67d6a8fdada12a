using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Corpus.Tests.Unions;

/// <summary>Tests the conversion between a union and its cases in replies.</summary>
public sealed class UnionReplyTests
{
    private static readonly Accepted Seven = new(7);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Caller_that_asks_for_a_union_gets_its_case_in_it(bool isActor) => UnionCluster.Run(isActor, static cluster =>
    {
        Assert.Equal(Seven, cluster.Execute<Outcome>(new ReplyWith(Seven)).Done().Value);
        Assert.Equal(Seven, cluster.Query<Outcome>(new Question(new AskFor(Seven))).Done().Value);
        Assert.Equal(Seven, cluster.Execute<Outcome?>(new ReplyWith(Seven)).Done().GetValueOrDefault().Value);
        Assert.Equal(Seven, Assert.IsType<Outcome>(cluster.Execute<Nested>(new ReplyWith(Seven)).Done().Value).Value);
        Assert.Equal(Seven, cluster.Execute<Optional<Accepted>>(new ReplyWith(new Outcome(Seven))).Done().Value);
        Assert.Equal(3, cluster.Execute<Optional<Accepted>>(new ReplyWith(3)).Done().Value);
        Assert.Null(cluster.Execute<Optional<Accepted>>(new ReplyWith(null)).Done().Value);
        Assert.Equal(3, cluster.Execute<WithConstructors>(new ReplyWith(3)).Done()!.Value);
        Assert.Equal(new WithFactories.Holding(Seven), cluster.Execute<WithFactories>(new ReplyWith(Seven)).Done());
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Caller_that_asks_for_a_case_gets_it_from_the_union(bool isActor) => UnionCluster.Run(isActor, static cluster =>
    {
        Assert.Equal(Seven, cluster.Execute<Accepted>(new ReplyWith(new Outcome(Seven))).Done());
        Assert.Equal(Seven, cluster.Execute<Accepted>(new ReplyWith(new Nested(new Outcome(Seven)))).Done());
        Assert.Equal(3, cluster.Execute<int>(new ReplyWith(new WithConstructors(3))).Done());
        Assert.Equal(Seven, cluster.Execute<Accepted>(new ReplyWith(new WithFactories.Holding(Seven))).Done());
        Assert.Null(cluster.Execute<Accepted>(new ReplyWith(default(Outcome))).Done());
        Assert.IsType<Outcome>(cluster.Execute<object>(new ReplyWith(new Outcome(Seven))).Done());
    });

    [Fact]
    public void Reply_that_is_not_the_asked_case_stays_unknown() => UnionCluster.Run(isActor: true, static cluster =>
    {
        cluster.Execute<Declined>(new ReplyWith(new Outcome(Seven))).Is(SmrOutcome.Unknown, $"that holds {typeof(Accepted)} where");
        cluster.Execute<Outcome>(new ReplyWith(3)).Is(SmrOutcome.Unknown, "its reply is System.Int32");
        cluster.Execute<Outcome>(new ReplyWith(null)).Is(SmrOutcome.Unknown, "its reply is null");
        cluster.Execute<int>(new ReplyWith(default(Outcome))).Is(SmrOutcome.Unknown, "System.Int32 was expected");
        cluster.Execute<WithConstructors>(new ReplyWith(-1)).Is(SmrOutcome.Unknown, "its reply is System.Int32");
    });

    [Fact]
    public void Ask_and_a_repeated_key_convert_the_reply() => UnionCluster.Run(isActor: true, static cluster =>
    {
        Assert.Equal(Seven, cluster.Await(cluster.Entrance.Ask<Outcome>(new ReplyWith(Seven))).Value);
        Assert.Equal(Seven, cluster.Await(cluster.Actor.ExecuteWithKey<Accepted>(new ReplyWith(Seven), "key")).Value);
        Assert.Equal(Seven, cluster.Await(cluster.Actor.ExecuteWithKey<Outcome>(new ReplyWith(Seven), "key")).Value.Value);
    });

    [Fact]
    public void Transaction_converts_its_steps_and_their_replies() => UnionCluster.Run(isActor: false, static cluster =>
    {
        var result = cluster.Await(cluster.Smr.Transaction()
            .Execute(UnionCluster.Region, "one", new ReplyWith(Seven))
            .Execute(UnionCluster.Region, "one", new Payment(new Pay(2)))
            .Query(UnionCluster.Region, "two", new AskFor(new Outcome(Seven))).Commit());

        Assert.Equal(Seven, result.Reply<Outcome>(0).Value);
        Assert.Equal("pay 2", result.Reply<string>(1));
        Assert.Equal(Seven, result.Reply<Accepted>(2));
    });

    [Fact]
    public void Value_of_a_refusal_can_be_read_in_either_form() => UnionCluster.Run(isActor: false, static cluster =>
    {
        var ofCase = cluster.Await(cluster.Aggregates.Execute("one", new RefuseWith(Seven))).RefusalValue;
        var ofUnion = cluster.Await(cluster.Aggregates.Execute("one", new RefuseWith(new Outcome(Seven)))).RefusalValue;

        Assert.IsType<Outcome>(ofUnion);
        Assert.True(SmrUnion.TryGet<Outcome>(ofCase, out var outcome));
        Assert.True(SmrUnion.TryGet<Accepted>(ofUnion, out var accepted));
        Assert.Equal(Seven, outcome.Value);
        Assert.Equal(Seven, accepted);
        Assert.False(SmrUnion.TryGet<Declined>(ofUnion, out _));
        Assert.False(SmrUnion.TryGet<Accepted>(default(Outcome), out _));
        Assert.False(SmrUnion.TryGet<Optional<Accepted>>(null, out _));
    });

    [Fact]
    public void Call_to_another_aggregate_converts_its_command_and_its_answer() => UnionCluster.Run(isActor: false, static cluster =>
    {
        cluster.Execute<string>(new Forward("two", new Optional<ReplyWith>(new ReplyWith(new Outcome(Seven))))).Done();

        cluster.AwaitSeen("pay 7;");
    });

    [Fact]
    public void Simulated_cluster_converts_commands_and_replies() => SimulatedCluster.Run<Clerk>(
        seeds: 1,
        static cluster =>
        {
            Assert.Equal("union Open", cluster.Ask<string>(new Open("a")));
            Assert.Equal("pay 1", cluster.Ask<string>(new Payment(new Pay(1))));
            Assert.Equal(Seven, cluster.Ask<Outcome>(new ReplyWith(Seven)).Value);
        },
        new SimulatedClusterSettings { StateMachine = Props.Create<Clerk>(Clerk.Extra.None) });
}
