using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>A handler whose messages all go to an earlier one fails a test, but a node only warns, and dispatches as before.</summary>
[Collection(nameof(OneSystem))]
public sealed class UnreachableHandlerTests(OneSystem one)
{
    private const string Warning = "The handler of Deposited never runs, because that of IAccountMessage is declared earlier";

    internal interface IAccountMessage;

    [Fact]
    public void Test_of_an_aggregate_fails() => Assert.Contains(
        Warning,
        Assert.Throws<InvalidOperationException>(() => AggregateTest.Of<Account>(system: one.System)).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Test_of_an_actor_fails() => Assert.Contains(
        Warning,
        Assert.Throws<InvalidOperationException>(() => DeterminismCheck.Of<Teller>(new Deposited(1))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Node_warns_once_for_each_class_and_runs_the_first_handler() => SimulatedWorld.Run(
        1,
        world =>
        {
            const string Members = """members = ["n1=akka.tcp://sim@n1:2552"]""";
            var config = ConfigurationFactory.ParseString(
                $$"""
                akka.loglevel = WARNING
                akka.smr.node-name = n1
                akka.smr.regions.accounts { shards = 2, replicas = 1 }
                akka.smr.regions.accounts.{{Members}}
                akka.smr.groups.teller.{{Members}}
                """);
            var smr = Smr.Get(world.AddNode("n1", config.WithFallback(SimulatedGroup.NodeSettings)).Start());
            var accounts = smr.StartAggregates("accounts", Props.Create<Account>());
            var teller = smr.Start("teller", Props.Create<Teller>());

            Assert.Equal(-1, world.RunUntil(accounts.Ask<int>(new ShardingEnvelope("a", new Deposited(5))), TimeSpan.FromMinutes(1)));
            Assert.Equal(-1, world.RunUntil(teller.Ask<int>(new Deposited(5)), TimeSpan.FromMinutes(1)));

            Assert.Single(world.Trace.Lines, static line => line.Contains($"Account: {Warning}", StringComparison.Ordinal));
            Assert.Single(world.Trace.Lines, static line => line.Contains($"Teller: {Warning}", StringComparison.Ordinal));
            Assert.Equal(2, world.Trace.Lines.Count(static line => line.Contains("never runs", StringComparison.Ordinal)));
        },
        keepsText: true);

    internal sealed record Deposited(int Amount) : IAccountMessage;

    internal sealed class Account : Aggregate<int>
    {
        public Account()
        {
            Command<Deposited>((_, deposited) => Persist(deposited).Reply(static sum => sum));
            Event<IAccountMessage>(static (_, _) => -1);
            Event<Deposited>(static (sum, deposited) => sum + deposited.Amount);
        }
    }

    internal sealed class Teller : StateMachineActor<int>
    {
        public Teller()
            : base(0)
        {
            Command<IAccountMessage>(static (sum, _) => (sum, -1));
            Command<Deposited>(static (sum, deposited) => (sum + deposited.Amount, sum));
            Snapshot(static sum => sum, static sum => sum);
        }
    }
}
