using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Tests.Manual;

public sealed record Sell(int Price, int Tax);
public sealed record Takings(int Sum);
public sealed record TaxedTakings(int Sum, int Tax);

public sealed class TillV1 : StateMachineActor
{
    private Takings _takings = new(0);

    public TillV1()
    {
        Command<Sell>(sell => (_takings = new Takings(_takings.Sum + sell.Price)).Sum);
        Snapshot(() => _takings, saved => _takings = saved);
    }
}

[StateMachineVersion(2)]
public sealed class Till : StateMachineActor
{
    private TaxedTakings _takings = new(0, 0);

    public Till()
    {
        Command<Sell>(sell => (_takings = new TaxedTakings(_takings.Sum + sell.Price, _takings.Tax + sell.Tax)).Sum);
        Snapshot(() => _takings, saved => _takings = saved);
        Upgrade<Takings>(Props.Create<TillV1>(), old => _takings = new TaxedTakings(old.Sum, 0));
    }
}
