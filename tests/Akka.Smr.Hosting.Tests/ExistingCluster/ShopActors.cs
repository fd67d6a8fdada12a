using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Persistence;
using Akka.Smr.Aggregates;

namespace Akka.Smr.Hosting.Tests.ExistingCluster;

/// <summary>What the actors of all nodes report to the test.</summary>
internal sealed class ShopActivity
{
    /// <summary>The name of each running cart and singleton.</summary>
    public ConcurrentDictionary<ActorBase, string> Running { get; } = [];

    /// <summary>The published messages that the subscribers have received.</summary>
    public ConcurrentQueue<(int Node, object Message)> Received { get; } = [];
}

internal sealed record AddItem(string Item);

internal sealed record ItemAdded(string Item);

/// <summary>A sharded persistent actor. Adding an item twice has no effect, so a caller may retry.</summary>
internal sealed class Cart : ReceivePersistentActor
{
    private readonly ShopActivity _activity;
    private readonly List<string> _items = [];

    public Cart(string id, ShopActivity activity)
    {
        _activity = activity;
        PersistenceId = id;
        activity.Running[this] = id;
        Recover<ItemAdded>(added => _items.Add(added.Item));
        Command<AddItem>(add => _items.Contains(add.Item), _ => Reply());
        Command<AddItem>(add => Persist(new ItemAdded(add.Item), added =>
        {
            _items.Add(added.Item);
            Reply();
        }));
    }

    public override string PersistenceId { get; }

    protected override void PostStop()
    {
        _activity.Running.TryRemove(this, out _);
        base.PostStop();
    }

    private void Reply() => Sender.Tell(string.Join(' ', _items));
}

/// <summary>The singleton. It echoes each message.</summary>
internal sealed class Billing(ShopActivity activity) : UntypedActor
{
    protected override void PreStart() => activity.Running[this] = "billing";

    protected override void PostStop() => activity.Running.TryRemove(this, out _);

    protected override void OnReceive(object message) => Sender.Tell(message);
}

internal sealed class Subscriber(int node, ShopActivity activity) : UntypedActor
{
    public const string Topic = "news";

    protected override void PreStart() => DistributedPubSub.Get(Context.System).Mediator.Tell(new Subscribe(Topic, Self));

    protected override void OnReceive(object message) => activity.Received.Enqueue((node, message));
}

internal sealed record Deposited(decimal Amount);

/// <summary>The aggregate of the added region.</summary>
internal sealed class Wallet : Aggregate<Balance>
{
    public Wallet()
    {
        Command<Deposit>((_, deposit) => Persist(new Deposited(deposit.Amount)).Reply(static state => state));
        Event<Deposited>(static (state, deposited) => new Balance(state.Value + deposited.Amount));
    }
}
