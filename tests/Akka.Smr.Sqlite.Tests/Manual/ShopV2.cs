using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Sqlite.Tests.Manual;

public sealed record Stock(int Count, int Reserved);

[StateMachineVersion(2)]
public sealed class ShopV2 : TableStateMachine
{
    public ShopV2()
    {
        var stock = Table<string, Stock>("stock").Upgrade<int>(upToVersion: 1, count => new Stock(count, Reserved: 0));
        Command<Add>(c => (stock[c.Id] = new Stock((stock.Get(c.Id)?.Count ?? 0) + c.Count, Reserved: 0)).Count);
        Query<Page>(q => stock.Range(q.After, limit: 100).Select(row => KeyValuePair.Create(row.Key, row.Value.Count)).ToArray());
        Upgrade(Props.Create<Shop>());
    }
}
