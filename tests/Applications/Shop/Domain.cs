using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;

namespace Released;

// Stored data depends on the names and the behaviour of these types. Do not change them.
public sealed record Sell(decimal Price);
public sealed record Sold(decimal Price);
public sealed record Close;
public sealed record GetSum;
public sealed record IsClosingPlanned;

public sealed class Till : StateMachineActor
{
    private decimal _sum;

    public Till()
    {
        Command<Sell>(sell =>
        {
            Publish(new Sold(sell.Price));
            Timers.StartSingleTimer("close", new Close(), TimeSpan.FromDays(30));
            return _sum += sell.Price;
        });
        Command<Close>(_ => _sum = 0);
        Command<IsClosingPlanned>(_ => Timers.IsTimerActive("close"));
        Query<GetSum>(_ => _sum);
        Snapshot(() => _sum, saved => _sum = saved);
    }
}

public sealed record AddItem(int Price);
public sealed record ItemAdded(int Price);
public sealed record GetTotal;
public sealed record CartState(int Total);

public sealed class Cart : Aggregate<CartState>
{
    public Cart()
    {
        Command<AddItem>((_, add) => Persist(new ItemAdded(add.Price)).Reply(state => state.Total));
        Event<ItemAdded>((state, added) => new CartState(state.Total + added.Price));
        Query<GetTotal>(state => state.Total);
    }
}

public sealed class Diary : ReceivePersistentActor
{
    private string _text = "";

    public Diary()
    {
        Recover<SnapshotOffer>(offer => _text = (string)offer.Snapshot);
        Recover<string>(Append);
        Command<string>(line => line == "snapshot", _ => { SaveSnapshot(_text); Sender.Tell(_text); });
        Command<string>(line => Persist(line, _ => { Append(line); Sender.Tell(_text); }));
        Command<SaveSnapshotSuccess>(_ => { });
    }

    public override string PersistenceId => "diary";

    private void Append(string line) => _text = $"{_text} {line}".Trim();
}
