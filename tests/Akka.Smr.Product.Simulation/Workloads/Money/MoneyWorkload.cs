using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Product.Simulation.Workloads.Sagas;
using Akka.Smr.Projections;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Product.Simulation.Workloads.Money;

/// <summary>
/// Runs a bank that is written as the guides teach, without further precautions. Accounts pay into wallets, pay out, end and are erased,
/// and two subscribers reward each payment. In the end, every customer must pass the <see cref="MoneyOracle"/>.
/// </summary>
internal sealed class MoneyWorkload : IWorkload
{
    public const string Name = "money";
    public const string Accounts = "accounts";
    public const string Wallets = "payees";

    private const int CustomersPerWallet = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan OperationTimeout = TimeSpan.FromSeconds(10);

    private readonly IRun _run;
    private readonly ClientPool _clients;
    private readonly BankServices _services;
    private readonly List<Customer> _customers = [];

    public MoneyWorkload(IRun run)
    {
        _run = run;
        _clients = new ClientPool(run, Parts);
        _services = new BankServices(run);
        Level = new LevelWatch(run, Parts);
    }

    public IReadOnlyList<Part> Parts { get; } = [new Part(Accounts, IsRegion: true), new Part(Wallets, IsRegion: true)];

    public long Acknowledged { get; private set; }

    /// <summary>While the level is held, the customers avoid what needs the newest one.</summary>
    public LevelWatch Level { get; }

    private SeededRandom Random => _clients.Random;

    private List<Host> Servers => [.. _run.Hosts.Where(host => host is { IsRunning: true, IsClient: false } && host.Site == _run.Primary)];

    public string Settings(Host host) => string.Concat(Parts.Select(part => $$"""
        akka.smr.regions.{{part.Name}} {
          state = {{_run.Choose($"{part.Name} state", "memory", "disk")}}
          group.idempotency-key-retention = {{(int)_services.KeyRetention.TotalSeconds}} s
          group.effects { retry-interval = 300 ms, max-retry-interval = 2 s }
        }

        """));

    public void Start(Host host)
    {
        if (host.IsClient)
        {
            host.Smr.StartAggregatesProxy(Wallets);
            host.Smr.StartAggregatesProxy(Accounts);
            return;
        }

        host.Smr.StartAggregates(Wallets, Props.Create<Wallet>(_services));
        host.Smr.StartAggregates(Accounts, Props.Create<Account>());
        foreach (var payer in host.IsClone ? [] : RewardSubscriber.All)
            _clients.Watch(host.Smr.RunSubscriber(Accounts, new RewardSubscriber(payer, host.Smr, _services)));
    }

    public void Tick()
    {
        _clients.Watch(Level.Refresh());
        if (Random.Chance(0.35))
            _clients.Watch(RunCustomer());
        if (Servers is not [_, ..] servers)
            return;
        var host = Random.Pick(servers);
        if (StatusOf(host, Payer.Points) is { IsPausedByOperator: var isPaused } && Random.Chance(isPaused ? 0.5 : 0.03))
            _clients.Watch(PausePoints(host, pauses: !isPaused));
    }

    public async Task<bool> Probe(Host host)
    {
        var results = await Task.WhenAll(Parts.Select(part => host.Smr.Aggregates(part.Name).Execute("probe", new Touch())));
        return Array.TrueForAll(results, static result => result.IsDone);
    }

    public void Verify()
    {
        _clients.IsStopped = true;
        _run.World.RunFor(TimeSpan.FromSeconds(1));
        var oracle = new MoneyOracle(_run, Parts, _services);
        var deadline = _run.World.Now + Patience;

        // Calls, timers and subscribers still move money. A pass counts only if it finds all customers right.
        for (var pause = TimeSpan.FromSeconds(1); FindProblem(oracle) is var (check, detail); pause += TimeSpan.FromSeconds(0.5))
        {
            if (_run.World.Now > deadline)
            {
                _run.Fail(check, $"{detail} {string.Join(' ', RewardSubscriber.All.Select(payer => StatusOf(Servers[0], payer)))}");
                return;
            }

            _run.World.RunFor(pause);
        }

        _customers.ForEach(customer => _run.Count(oracle.IsExact(customer) ? "money counted" : "money that a fork may have changed"));
    }

    /// <summary>Returns null for a node that is shutting down.</summary>
    private static ProjectionStatus? StatusOf(Host host, Payer payer) =>
        host.Smr.Projections().FirstOrDefault(status => status.Name == RewardSubscriber.NameOf(payer));

    private async Task RunCustomer()
    {
        var number = _customers.Count;
        var customer = new Customer($"account-{number}", $"wallet-{number / CustomersPerWallet}", _clients.Now);
        _customers.Add(customer);
        if (!Level.IsNewest)
            _services.AccountsOfEarlierLevel.Add(customer.Account);
        if (!await Send(customer, new OpenAccount(Customer.Capital)))
            return;
        customer.OpenedAt = _clients.Now;

        // An account that has not ended takes refunds after its payout, and an erasure would rightly delete that balance.
        var erases = Random.Chance(0.35);
        var ends = Random.Chance(0.7);
        var mayBeRefused = ends || !erases;
        for (var payments = Random.Next(3); payments > 0; payments--)
        {
            await _clients.DelayUpTo(500);
            var pay = new Pay(PickWallet(), 1 + Random.Next(40));
            await Send(customer, Random.Next(4) switch
            {
                0 => pay,
                1 => new Bill(pay, TimeSpan.FromSeconds(Random.Seconds(-1, 1))),
                _ => pay with { HasTwoCalls = true },
            });
        }

        await _clients.DelayUpTo(Random.Pick([1, 500]));
        var sentAt = _clients.Now;
        if ((ends || erases) && await Send(customer, new PayOut(PickWallet(), ends)) && erases)
            await Erase(customer, sentAt);

        string PickWallet() => mayBeRefused && Random.Chance(0.3) ? Wallet.Frozen : customer.Wallet;
    }

    private async Task Erase(Customer customer, TimeSpan payOutSentAt)
    {
        if (!Level.IsNewest || _run.Pick(Random) is not { } host)
            return;
        customer.PayOutBeforeErasure = (payOutSentAt, _clients.Now);
        try
        {
            await host.Smr.Aggregates(Accounts).Erase(customer.Account);
            customer.ErasedAt = _clients.Now;
            _run.Count("account erased after its payout");
        }
        catch (AkkaException failure)
        {
            _run.Note($"The erasure of {customer.Account} has failed: {failure.Message}");
        }
    }

    /// <summary>Returns true if the command was acknowledged. The task never completes if its node dies.</summary>
    private async Task<bool> Send(Customer customer, object command)
    {
        if (_clients.IsStopped || _run.Pick(Random) is not { } host)
            return false;
        var result = await host.Smr.Aggregates(Accounts).Execute(customer.Account, command);
        _run.Note($"{customer.Account}: {command} through {host} is {result.Outcome}");
        Acknowledged += result.IsDone ? 1 : 0;
        if (result.Failure == SmrFailure.Threw)
            _run.Fail("account failed", $"{command} to {customer.Account} has failed: {result.Detail}");
        return result.IsDone;
    }

    private async Task PausePoints(Host host, bool pauses)
    {
        using var timeout = new TaskClock(host.System).Timeout(OperationTimeout);
        var points = host.Smr.Projection(RewardSubscriber.NameOf(Payer.Points));
        try
        {
            await (pauses ? points.Pause(timeout.Token) : points.Resume(timeout.Token));
        }
        catch (Exception failure) when (failure is OperationCanceledException or AkkaException)
        {
            _run.Count($"operation on a subscriber got {failure.GetType().Name}");
        }
    }

    private (string Check, string Detail)? FindProblem(MoneyOracle oracle)
    {
        var host = Random.Pick(Servers);
        if (StatusOf(host, Payer.Points) is { IsPausedByOperator: true })
            _clients.Watch(PausePoints(host, pauses: false));
        if (DeliverLateAnswers(host) is { } obstacle)
            return (MoneyOracle.Stuck, obstacle);
        foreach (var neighbors in _customers.GroupBy(static customer => customer.Wallet))
        {
            if (Read<WalletState>(host, Wallets, neighbors.Key) is not { } wallet)
                return (MoneyOracle.Stuck, $"{neighbors.Key} cannot be read.");
            foreach (var customer in neighbors)
            {
                if (Read<AccountState>(host, Accounts, customer.Account) is not { } account)
                    return (MoneyOracle.Stuck, $"{customer.Account} cannot be read.");
                if (oracle.Judge(customer, account, wallet) is { } problem)
                    return problem;
            }
        }

        // The retry of an event may still repeat a reward.
        var isRetrying = RewardSubscriber.All.Any(payer => StatusOf(host, payer)?.FailingEvent is not null);
        return isRetrying ? (MoneyOracle.Stuck, "An event keeps failing.") : null;
    }

    /// <summary>
    /// Gives the answers that are set aside to new accounts with the same ids, as an operator can. Their refunds then count as balances.
    /// Returns null if nothing was set aside.
    /// </summary>
    private string? DeliverLateAnswers(Host host)
    {
        var region = host.Smr.Region(Accounts);
        if (_run.World.RunUntil(region.GetSetAsideWork(), Patience).Value is not { UnreachableShards: [] } report)
            return "The work that is set aside cannot be listed.";
        foreach (var work in report.Work.Where(static work => work.Name.StartsWith("late:", StringComparison.Ordinal)))
        {
            if (_run.World.RunUntil(region.RetrySetAsideWork(work.AggregateId, work.Name), Patience) is { IsDone: true, Value: true })
                _run.Count("late answer delivered");
        }

        return report.Work is [var first, ..] ? $"Work is set aside: {first}" : null;
    }

    private T? Read<T>(Host host, string region, string id)
        where T : class =>
        _run.World.RunUntil(host.Smr.Aggregates(region).Query<T>(id, new Show(), ReadConsistency.Linearizable), Patience).Value;
}
