using System.Text;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Extensibility;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Tests the deployment of an aggregate whose state has a renamed property.</summary>
[Collection(nameof(OneSystem))]
public sealed class RenamedStateTests(OneSystem one)
{
    [Fact]
    public void State_with_a_renamed_property_is_not_served_and_not_overwritten()
    {
        var shard = Deploy<Wallet2, Funds2>();
        var stored = shard.Save();

        var (_, refusal) = shard.Ask(new AggregateQuery("a", new GetFunds()));

        Assert.Contains($"\"Sum\" in {typeof(Funds2)}", refusal, StringComparison.Ordinal);
        Assert.Throws<UnreadableStateException>(() => shard.Run(new AggregateCommand("a", new Pay(1))));
        Assert.Equal(stored, shard.Save());
    }

    [Fact]
    public void State_is_served_once_the_former_name_is_declared() =>
        Assert.Equal(700m, Deploy<Wallet3, Funds3>().Ask(new AggregateQuery("a", new GetFunds())).Reply);

    /// <summary>Restores a snapshot of the first release, with the state's type name replaced by that of a later release.</summary>
    private InMemoryShard Deploy<TAggregate, TState>()
        where TAggregate : Aggregate<TState>
        where TState : class
    {
        var old = one.Shard<Wallet1>();
        old.Run(new AggregateCommand("a", new Pay(700)));
        var parts = old.Save();
        foreach (var part in parts)
        {
            if (part.AsSpan().IndexOf("Funds1"u8) is >= 0 and var at)
                Encoding.UTF8.GetBytes(typeof(TState).Name, part.AsSpan(at));
        }

        var shard = one.Shard<TAggregate>();
        shard.Load(parts);
        return shard;
    }

    public sealed record Pay(decimal Amount);

    public sealed record Paid(decimal Amount);

    public sealed record GetFunds;

    public sealed record Funds1(decimal Sum);

    public sealed record Funds2(decimal Balance);

    public sealed record Funds3([FormerName("Sum")] decimal Balance);

    public sealed class Wallet1 : Aggregate<Funds1>
    {
        public Wallet1()
        {
            Command<Pay>((_, pay) => Persist(new Paid(pay.Amount)));
            Event<Paid>((state, paid) => new Funds1(state.Sum + paid.Amount));
        }
    }

    public sealed class Wallet2 : Aggregate<Funds2>
    {
        public Wallet2()
        {
            Command<Pay>((_, pay) => Persist(new Paid(pay.Amount)));
            Event<Paid>((state, paid) => new Funds2(state.Balance + paid.Amount));
            Query<GetFunds>(state => state.Balance);
        }
    }

    public sealed class Wallet3 : Aggregate<Funds3>
    {
        public Wallet3() => Query<GetFunds>(state => state.Balance);
    }
}
