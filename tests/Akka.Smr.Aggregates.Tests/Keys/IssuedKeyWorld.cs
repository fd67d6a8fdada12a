using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>The way in which a test pays with a key.</summary>
public enum Payee
{
    Aggregate,
    AggregateOnDisk,
    Transaction,
    Actor,
}

/// <summary>One node with the regions "orders" and "wallets" and the group "till". Its subscribers read "orders".</summary>
internal sealed class IssuedKeyWorld
{
    public static readonly TimeSpan Retention = TimeSpan.FromSeconds(5);

    private const string OneNode = """members = ["n1=akka.tcp://sim@n1:2552"], replicas = 1, group.idempotency-key-retention = 5 s""";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly SimulatedWorld _world;
    private readonly Payee _payee;
    private readonly SimulatedRegion _orders;
    private readonly List<EventSubscriber> _subscribers = [];

    public IssuedKeyWorld(SimulatedWorld world, Payee payee, bool isHeld = false)
    {
        _world = world;
        _payee = payee;
        var state = payee == Payee.AggregateOnDisk ? "disk" : "memory";
        var others = $"akka.smr.regions.wallets {{ {OneNode}, shards = {(payee == Payee.Transaction ? 2 : 1)}, state = {state} }}\n"
            + "akka.smr.projections.takeover-after = 4 s\n"
            + (isHeld ? "akka.smr-upgrade.hold-feature-level = 10" : "");
        _orders = new SimulatedRegion(world, 1, $"{OneNode}, shards = 1", others)
        {
            Aggregate = Props.Create<Account>(),
            Effects = new EffectHandlers().Add<Remind>(async (_, call, _) =>
            {
                await OnEffect(call);
                return null;
            }).ToProps(),
            OnStart = StartOthers,
        };
        _orders.StartAll();
    }

    public Smr Smr => Smr.Get(_world["n1"].System);

    public Func<EffectCall, Task> OnEffect { get; set; } = static _ => Task.CompletedTask;

    /// <summary>The payee's handler throws while this is false.</summary>
    public bool Works { get; set; } = true;

    public int Balance => _payee == Payee.Actor
        ? Await(Smr.Client("till").Query<int>(new GetBalance())).ValueOrThrow()
        : Await(Smr.Aggregates("wallets").Query<int>("ann", new GetBalance())).ValueOrThrow();

    public T Await<T>(Task<T> task) => _world.RunUntil(task, Patience);

    public void Order(object command) => _orders.Ask<object>("order", command);

    public void Subscribe(string name, Func<AggregateEvent, Task> handle) => Subscribe(name, (happened, _) => handle(happened));

    /// <summary>Starts a subscriber whose function also gets the event's position in its batch.</summary>
    public void Subscribe(string name, Func<AggregateEvent, int, Task> handle)
    {
        _subscribers.Add(new Reaction(name, handle));
        _ = Smr.RunSubscriber("orders", _subscribers[^1]);
    }

    public void AwaitSubscribers() => _subscribers.ForEach(one => _world.RunUntil(Smr.Projection(one.Name).WaitUntilCurrent(), Patience));

    public void Restart(bool endsHold = false)
    {
        _orders.Kill("n1");
        if (endsHold)
            _world["n1"].Reconfigure(ConfigurationFactory.ParseString($"akka.smr-upgrade.hold-feature-level = {FeatureLevels.Newest}"));
        _orders.Start("n1");
    }

    public async Task<SmrOutcome> TryPay(int amount, string key) => _payee switch
    {
        Payee.Actor => (await Smr.Client("till").ExecuteWithKey<int>(new Deposit(amount), key)).Outcome,
        Payee.Transaction => (await Smr.Transaction().WithIdempotencyKey("wallets", "owner", key)
            .Execute("wallets", "ann", new Deposit(amount)).Execute("wallets", "bob", new Deposit(1)).Commit()).Outcome,
        _ => (await Smr.Aggregates("wallets").Execute("ann", new Deposit(amount), new AggregateCallOptions { Key = key })).Outcome,
    };

    public async Task Pay(int amount, string key)
    {
        if (await TryPay(amount, key) is var outcome and not SmrOutcome.Done)
            throw new InvalidOperationException($"The payment has the outcome {outcome}.");
    }

    private void StartOthers(ActorSystem system)
    {
        var smr = Smr.Get(system);
        var settings = RegionSettings.Create("orders", system.Settings.Config);
        Func<int, int> check = amount => Works ? amount : throw new InvalidOperationException("The service is down.");
        if (_payee == Payee.Actor)
            smr.Start(settings.Group with { Name = "till", Members = [settings.Members[0]] }, Props.Create<Till>(check));
        else
            smr.StartAggregates("wallets", Props.Create<Wallet>(check));
        _subscribers.ForEach(one => _ = smr.RunSubscriber("orders", one));
    }

    internal sealed class Wallet : Aggregate<int>
    {
        public Wallet(Func<int, int> check)
            : base(0)
        {
            Command<Deposit>((_, deposit) => Persist(new Deposited(check(deposit.Amount))).Reply(static balance => balance));
            Event<Deposited>(static (balance, deposited) => balance + deposited.Amount);
            Query<GetBalance>(static balance => balance);
        }
    }

    internal sealed class Till : StateMachineActor<int>
    {
        public Till(Func<int, int> check)
            : base(0)
        {
            Command<Deposit>((balance, deposit) => (balance + check(deposit.Amount), balance + deposit.Amount));
            Query<GetBalance>(static (balance, _) => balance);
            Snapshot(static balance => balance, static balance => balance);
        }
    }

    private sealed class Reaction(string name, Func<AggregateEvent, int, Task> handle) : EventSubscriber(name, StartAt.Beginning)
    {
        public override async Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
        {
            foreach (var (position, happened) in events.Index())
                await handle(happened, position);
        }
    }
}
