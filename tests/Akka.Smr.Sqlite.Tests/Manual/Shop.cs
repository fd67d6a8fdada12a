using Akka.Smr.StateMachines;

namespace Akka.Smr.Sqlite.Tests.Manual;

public sealed record Add(string Id, int Count);
public sealed record Page(string? After);

public sealed class Shop : TableStateMachine
{
    public Shop()
    {
        var stock = Table<string, int>("stock");
        Command<Add>(c => stock[c.Id] = stock.Get(c.Id) + c.Count);
        Query<Page>(q => stock.Range(q.After, limit: 100));
    }
}
