using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Tests.Clusters;

public sealed record Sell(int Price);

/// <summary>Removed in version 2.</summary>
public sealed record SellCheaply(int Price);

/// <summary>Added in version 2.</summary>
public sealed record SellTaxed(int Price, int Tax);

public sealed record GetTakings;

public sealed record Takings(int Sum);

/// <summary>The snapshot of version 2, which has one more field.</summary>
public sealed record TaxedTakings(int Sum, int Tax);

/// <summary>Version 1 of the till.</summary>
public sealed class TillV1 : StateMachineActor
{
    private int _sum;

    public TillV1()
    {
        Command<Sell>(sell => new Takings(_sum += sell.Price));
        Command<SellCheaply>(sell => new Takings(_sum += sell.Price / 2));
        Query<GetTakings>(_ => new Takings(_sum));
        Snapshot(() => new Takings(_sum), saved => _sum = saved.Sum);
    }
}

/// <summary>The current version of the till.</summary>
[StateMachineVersion(2)]
public sealed class Till : StateMachineActor
{
    private TaxedTakings _takings = new(0, 0);

    public Till()
    {
        Command<Sell>(sell => Take(sell.Price, 0));
        Command<SellTaxed>(sell => Take(sell.Price, sell.Tax));
        Query<GetTakings>(_ => new Takings(_takings.Sum));
        Snapshot(() => _takings, saved => _takings = saved);
        Upgrade<Takings>(Props.Create<TillV1>(), old => _takings = new TaxedTakings(old.Sum, 0));
    }

    private Takings Take(int price, int tax)
    {
        _takings = new TaxedTakings(_takings.Sum + price, _takings.Tax + tax);
        return new Takings(_takings.Sum);
    }
}
