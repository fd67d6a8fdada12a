using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.Raft.Log;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A caller gets only the message of a handler's exception, so the node logs the rest.</summary>
public sealed class HandlerExceptionLogTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("throwing", "akka { loglevel = WARNING, stdout-loglevel = OFF }");

    public void Dispose() => _system.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task First_exception_of_each_kind_is_logged_with_its_cause_and_a_refusal_is_not(bool replicatesDecisions)
    {
        using var warnings = Inbox.Create(_system);
        _system.EventStream.Subscribe(warnings.Receiver, typeof(Warning));
        var shard = new LoggedShard(_system, Props.Create<Divider>(), 1);
        if (replicatesDecisions)
            shard.Apply(EntryKind.DecisionsOn, []);

        foreach (var divisor in (string[])["", "0", "0", "x"])
            _ = replicatesDecisions ? shard.Decide("a", new Divide(divisor)) : shard.Run("a", new Divide(divisor));
        shard.Ask("a", new GetShare(0));

        await AssertLogged<Divide, DivideByZeroException>();
        await AssertLogged<Divide, FormatException>();
        await AssertLogged<GetShare, DivideByZeroException>();

        async Task AssertLogged<TMessage, TException>()
        {
            var warning = (Warning)await warnings.ReceiveAsync(Polling.DefaultTimeout);
            Assert.IsType<TException>(warning.Cause);
            Assert.Contains($"{typeof(TMessage)} threw", warning.ToString(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Exception_in_a_step_of_a_transaction_is_logged()
    {
        using var warnings = Inbox.Create(_system);
        _system.EventStream.Subscribe(warnings.Receiver, typeof(Warning));

        await AggregateTest.Transaction(("cakes", AggregateTest.Of<Divider>("a", _system))).Execute("cakes", "a", new Divide("0")).Commit();

        Assert.IsType<DivideByZeroException>(((Warning)await warnings.ReceiveAsync(Polling.DefaultTimeout)).Cause);
    }

    internal sealed record Divide(string Divisor);

    internal sealed record Divided(int Share);

    internal sealed record GetShare(int Divisor);

    internal sealed record Cake(int Share = 12);

    private sealed class Divider : Aggregate<Cake>
    {
        public Divider()
        {
            Command<Divide>((cake, divide) =>
                divide.Divisor.Length == 0 ? Refuse("no divisor") : Persist(new Divided(cake.Share / int.Parse(divide.Divisor, null))));
            Event<Divided>((_, divided) => new Cake(divided.Share));
            Query<GetShare>((cake, query) => cake.Share / query.Divisor);
        }
    }
}
