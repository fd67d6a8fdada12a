using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Clients;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Transactions;

/// <summary>
/// A simulated region "orders" with two shards on three nodes, and optionally a region "vault" on n3 alone. It can send the messages of the
/// protocol one by one, like a caller that may die after each.
/// </summary>
internal sealed class AccountRegions
{
    public const string Orders = "orders";
    public const string Vault = "vault";

    public static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    /// <summary>Ids in lock order. The first two start in shard 1, and the others in shard 2.</summary>
    public static readonly string Ann = IdOfSlice(100), Abe = IdOfSlice(400), Bea = IdOfSlice(600), Bob = IdOfSlice(900);

    private readonly SimulatedWorld _world;

    /// <param name="world">The world.</param>
    /// <param name="more">Settings of "orders".</param>
    /// <param name="vault">Settings of "vault"; null for no such region.</param>
    /// <param name="aggregate">The aggregate of "orders"; null for an account.</param>
    public AccountRegions(SimulatedWorld world, string more = "", string? vault = null, Props? aggregate = null)
    {
        _world = world;
        var other = $"akka.smr.regions.{Vault} {{\nmembers = [\"n3=akka.tcp://sim@n3:2552\"], shards = 1, replicas = 1\n{vault}\n}}";
        Nodes = new SimulatedRegion(world, 3, $"replace-after = 2 h\n{more}", other)
        {
            Aggregate = aggregate ?? Props.Create<Account>(),
            OnStart = vault is null ? null : StartVault,
        }.StartAll();
        if (vault is not null)
            world.RunUntil(() => Nodes.Nodes.All(node => RegionExtension.Find(world[node].System, Vault)!.Plan.IsFounded), Long);
        world.RunFor(TimeSpan.FromSeconds(2));
    }

    public SimulatedRegion Nodes { get; }

    public Smr On(string node = "n1") => Smr.Get(_world[node].System);

    public T Await<T>(Task<T> task) => _world.RunUntil(task, Long);

    public AggregateTransaction Transfer(string from, string to, int amount, AggregateTransaction? empty = null) =>
        (empty ?? On().Transaction()).Execute(Orders, from, new Withdraw(amount)).Execute(Orders, to, new Deposit(amount));

    public TransactionResult Commit(AggregateTransaction transaction)
    {
        var result = Await(transaction.Commit());
        Assert.True(result.IsDone, result.ToString());
        return result;
    }

    public void Fill(int amount, params string[] ids) => Array.ForEach(ids, id => Nodes.Ask<int>(id, new Deposit(amount)));

    public int[] Balances(params string[] ids) => Array.ConvertAll(ids, id => Nodes.Ask<int>(id, new GetBalance()));

    /// <summary>Sends a message without running the simulation. A failure is returned as its exception.</summary>
    public Task<object> Send(string id, object message, string node = "n1")
    {
        var reply = new TaskCompletionSource<object>();
        Nodes.Tell(node, new ShardingEnvelope(id, message), answer => reply.SetResult((answer as Status.Failure)?.Cause ?? answer));
        return reply.Task;
    }

    /// <summary>Sends a message of the protocol through n1, and returns its reply.</summary>
    public TransactionReply Step(TransactionMessage message, string region = Orders, (string Name, long Number)? session = null)
    {
        object request = session is var (name, number) ? new SmrCommand(message, name, number) : message;
        var caller = new TaskRequestCompletion<TransactionReply>(TaskCreationOptions.None);
        RegionExtension.Of(_world["n1"].System).Find(region)!.Region.Tell(new RouteUnordered(Slices.Of(message.Id), request, caller));
        var result = Await(caller.Result);
        return result.Value ?? throw new InvalidOperationException(result.ToString());
    }

    /// <summary>Begins an attempt by locking an aggregate of "orders". Its shard asks the home after the given time.</summary>
    public ManualAttempt Lock(string id, object command, AggregateAddress home, int resolveAfterSeconds = 100)
    {
        var attempt = new AttemptId(_world["n1"].Clock.UtcNow.UtcTicks, Nonce: 1);
        var prepare = new PrepareSteps([new(id, [new Step(0, StepKind.Command, command)])], home, TimeSpan.FromSeconds(resolveAfterSeconds))
        {
            Attempt = attempt,
            Transaction = "manual",
            Dependencies = home.Region == Orders ? [] : [Dependency.OnRegion(home.Region)],
        };
        var locked = Step(prepare);
        Assert.Equal(ReplyStatus.Done, locked.Status);
        return new ManualAttempt(this, prepare, locked);
    }

    public ManualAttempt Lock(string id, object command, string home, int resolveAfterSeconds = 100) =>
        Lock(id, command, new AggregateAddress(Orders, home), resolveAfterSeconds);

    public TransactionReport Report(string region = Orders) => Nodes.RunAdmin(_ => On(Nodes.Refs[0].Node).Region(region).GetTransactions());

    /// <summary>Waits until a region has no lock and no record of a commit.</summary>
    public void Settle(string region = Orders)
    {
        for (var end = _world.Now + Long; Report(region) is var report and not { Open: [], StaleShards: [], UnreachableShards: [] };)
        {
            Assert.True(_world.Now < end, $"{report} {string.Join(", ", report.Open)}");
            _world.RunFor(TimeSpan.FromMilliseconds(500));
        }
    }

    /// <summary>
    /// Asserts that no replica of a shard has stopped, for example because it has computed another state than its leader.
    /// </summary>
    public void AssertHealthy()
    {
        _world.RunFor(TimeSpan.FromSeconds(1));
        foreach (var shard in Nodes.RunAdmin(static region => region.Plan()).Slices.Distinct())
            Assert.All(Nodes.Refs, at => Assert.Null(Nodes.StatusOf(shard, at.Node).Fault));
    }

    private static string IdOfSlice(int slice) =>
        Enumerable.Range(0, int.MaxValue).Select(static number => $"account-{number}").First(id => Slices.Of(id) == slice);

    private static void StartVault(ActorSystem system) => _ = system.Settings.Config.GetString("akka.smr.node-name") == "n3"
        ? Smr.Get(system).StartAggregates(Vault, Props.Create<Account>())
        : Smr.Get(system).StartAggregatesProxy(Vault);
}

/// <summary>An attempt that holds one lock, and that a test takes through the remaining steps.</summary>
internal sealed record ManualAttempt(AccountRegions Regions, PrepareSteps Prepare, TransactionReply Locked)
{
    private TransactionReply? _committed;

    /// <summary>Asks the home to run a command and to commit.</summary>
    public TransactionReply Commit(object command) => _committed = Regions.Step(
        new CommitSteps([new(Prepare.Home.Id, [new Step(1, StepKind.Command, command)])])
        {
            Attempt = Prepare.Attempt,
            HoldsLocks = true,
            Transaction = Prepare.Transaction,
            Tickets = [new Ticket(new AggregateAddress(AccountRegions.Orders, Prepare.Id), Locked.Stamp)],
            Dependencies = [new Dependency($"{AccountRegions.Orders}.{Locked.Shard}", Locked.Stamp)],
        },
        Prepare.Home.Region);

    /// <summary>Ends the lock. It applies the step if <see cref="Commit"/> was called.</summary>
    public void Finish() => Regions.Step(new FinishLock(Prepare.Id, Locked.Stamp, IsCommitted: _committed is not null)
    {
        Attempt = Prepare.Attempt,
        Stamp = _committed?.Stamp ?? 0,
    });
}
