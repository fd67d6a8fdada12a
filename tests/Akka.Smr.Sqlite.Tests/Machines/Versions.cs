using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Sqlite.Tests.Machines;

public sealed record SetPrice(string Item, int Euros);

public sealed record GetPrice(string Item);

public sealed record Price(long Cents);

public sealed class PricesInMemory : StateMachineActor
{
    private Dictionary<string, int> _euros = [];

    public PricesInMemory()
    {
        Command<SetPrice>(set => _euros[set.Item] = set.Euros);
        Query<GetPrice>(get => $"{_euros[get.Item]} euros");
        Snapshot(() => _euros, saved => _euros = saved);
    }
}

[StateMachineVersion(2)]
public sealed class PricesInEuros : TableStateMachine
{
    public PricesInEuros()
    {
        var prices = Table<string, int>("prices");
        Command<SetPrice>(set => prices[set.Item] = set.Euros);
        Query<GetPrice>(get => $"{prices[get.Item]} euros");
        Upgrade<Dictionary<string, int>>(Props.Create<PricesInMemory>(), old =>
        {
            foreach (var (item, euros) in old)
                prices[item] = euros;
        });
    }
}

[StateMachineVersion(3)]
public sealed class PricesInCents : TableStateMachine
{
    public PricesInCents(bool converts)
    {
        var prices = Table<string, Price>("prices");
        if (converts)
            prices.Upgrade<int>(upToVersion: 2, euros => new Price(euros * 100L));
        Command<SetPrice>(set => (prices[set.Item] = new Price(set.Euros * 100L)).Cents);
        Query<GetPrice>(get => $"{prices[get.Item].Cents} cents");
        Upgrade(Props.Create<PricesInEuros>());
    }
}
