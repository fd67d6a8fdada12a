using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>A handler whose messages all go to an earlier one fails a test, and keeps a new group or region from starting.</summary>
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
    public void New_group_and_region_are_refused_until_the_code_is_corrected() => SimulatedWorld.Run(1, world =>
    {
        var node = new SingleNode(world);
        for (var start = 0; start < 2; start++)
        {
            node.Start(Props.Create<Account>(), Props.Create<Teller>());
            Assert.Contains($"Account: {Warning}", node.FaultOfRegion, StringComparison.Ordinal);
            Assert.Contains($"Teller: {Warning}", node.FaultOfGroup, StringComparison.Ordinal);
        }

        node.Start(Props.Create<SoundAccount>(), Props.Create<SoundTeller>());
        Assert.Equal((5, 5), (node.AskRegion(new Deposited(5)), node.AskGroup(new Deposited(5))));
    });

    [Fact]
    public void Group_and_region_with_data_keep_serving_with_a_harmless_handler() => SimulatedWorld.Run(
        2,
        world =>
        {
            var node = WithData(world);

            node.Start(Props.Create<HarmlessAccount>(), Props.Create<HarmlessTeller>());

            Assert.Equal((12, 12), (node.AskRegion(new Deposited(7)), node.AskGroup(new Deposited(7))));
            Assert.Single(world.Trace.Lines, static line => line.Contains($"Account: {Warning}", StringComparison.Ordinal));
            Assert.Single(world.Trace.Lines, static line => line.Contains($"Teller: {Warning}", StringComparison.Ordinal));
        },
        keepsText: true);

    [Fact]
    public void Region_with_data_fails_a_command_whose_event_would_get_the_wrong_handler() => SimulatedWorld.Run(3, world =>
    {
        var node = WithData(world);
        node.Leave();

        node.Start(Props.Create<Account>(), Props.Create<SoundTeller>());
        var failure = Assert.ThrowsAny<Exception>(() => node.AskRegion(new Deposited(7)));

        Assert.Contains(Warning, failure.Message, StringComparison.Ordinal);
        node.Start(Props.Create<SoundAccount>(), Props.Create<SoundTeller>());
        Assert.Equal(6, node.AskRegion(new Deposited(1)));
    });

    private static SingleNode WithData(SimulatedWorld world)
    {
        var node = new SingleNode(world);
        node.Start(Props.Create<SoundAccount>(), Props.Create<SoundTeller>());
        Assert.Equal((5, 5), (node.AskRegion(new Deposited(5)), node.AskGroup(new Deposited(5))));
        return node;
    }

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

    internal sealed class SoundAccount : Aggregate<int>
    {
        public SoundAccount()
        {
            Command<Deposited>((_, deposited) => Persist(deposited).Reply(static sum => sum));
            Event<Deposited>(static (sum, deposited) => sum + deposited.Amount);
            Event<IAccountMessage>(static (sum, _) => sum);
        }
    }

    internal sealed class HarmlessAccount : Aggregate<int>
    {
        public HarmlessAccount()
        {
            Command<Deposited>((_, deposited) => Persist(deposited).Reply(static sum => sum));
            Event<IAccountMessage>(static (sum, message) => sum + ((Deposited)message).Amount);
            Event<Deposited>(static (sum, deposited) => sum + deposited.Amount);
        }
    }

    internal class SoundTeller : StateMachineActor<int>
    {
        public SoundTeller()
            : base(0)
        {
            Command<IAccountMessage>(static (sum, message) => (sum + ((Deposited)message).Amount, sum + ((Deposited)message).Amount));
            Snapshot(static sum => sum, static sum => sum);
        }
    }

    internal sealed class HarmlessTeller : SoundTeller
    {
        public HarmlessTeller() => Command<Deposited>(static (sum, deposited) => (sum + deposited.Amount, sum + deposited.Amount));
    }
}
