using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Clients;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>
/// A simulated application. n1 hosts the region "orders" and the group "total", and n2 the region "vault". Both have proxies of the rest.
/// n3 is an operator's node with only a proxy of "orders".
/// </summary>
internal sealed class Application
{
    public const string Orders = "orders";
    public const string Vault = "vault";
    public const string Total = "total";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);
    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    private readonly SimulatedWorld _world;

    public Application(SimulatedWorld world, string more = "")
    {
        _world = world;
        foreach (var node in Nodes)
        {
            var config = ConfigurationFactory.ParseString($$"""
                akka.smr {
                  node-name = {{node}}
                  random-seed = "{{world.Seed}}"
                  groups.{{Total}}.members = ["n1=akka.tcp://sim@n1:2552"]
                  region { replicas = 1, beacon-interval = 1 s }
                  regions.{{Orders}} { members = ["n1=akka.tcp://sim@n1:2552"], shards = 2 }
                  regions.{{Vault}} { members = ["n2=akka.tcp://sim@n2:2552"], shards = 1 }
                }
                """);
            var own = ConfigurationFactory.ParseString(node == "n1" ? more : "");
            world.AddNode(node, own.WithFallback(config).WithFallback(SimulatedGroup.NodeSettings));
        }

        Start(wiped: []);
    }

    /// <summary>False to leave out the region "vault" from the next start on.</summary>
    public bool HasVault { get; set; } = true;

    public Smr On(string node = "n1") => Smr.Get(_world[node].System);

    public T Await<T>(Task<T> task) => _world.RunUntil(task, Long);

    /// <summary>Restarts all nodes, with further settings, and with empty disks for some.</summary>
    public void Restart(string settings = "", params string[] wiped)
    {
        foreach (var node in Nodes)
        {
            _world[node].Kill();
            _world[node].Reconfigure(ConfigurationFactory.ParseString(wiped.Contains(node) ? settings : ""));
        }

        Start(wiped);
    }

    public TransactionResult Fill(string region, string id, int amount) =>
        Await(On().Transaction().Execute(region, id, new Deposit(amount)).Commit());

    public TransactionResult Transfer(int amount, string node = "n1") =>
        Await(On(node).Transaction().Execute(Orders, "ann", new Withdraw(amount)).Execute(Vault, "bob", new Deposit(amount)).Commit());

    public int Balance(string region, string id) => (int)Await(On().ReadTogether((region, id, new GetBalance()))).Replies[0]!;

    /// <summary>Waits until no lock and no record of a commit remains.</summary>
    public void Settle()
    {
        _world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Empty(Await(On().Region(Orders).GetTransactions()).Value!.Open);
    }

    /// <summary>Sends one message of the transaction protocol, like a caller that dies afterwards.</summary>
    public TransactionReply Step(string region, TransactionMessage message)
    {
        var caller = new TaskRequestCompletion<TransactionReply>(TaskCreationOptions.None);
        RegionExtension.Of(_world["n1"].System).Find(region)!.Region.Tell(new RouteUnordered(Slices.Of(message.Id), message, caller));
        var reply = Await(caller.Result).Value!;
        Assert.Equal(ReplyStatus.Done, reply.Status);
        return reply;
    }

    private void Start(string[] wiped)
    {
        foreach (var node in Nodes)
        {
            var smr = Smr.Get(_world[node].Restart(wiped.Contains(node)));
            _ = node == "n1" ? smr.StartAggregates(Orders, Props.Create<Account>()) : smr.StartAggregatesProxy(Orders);
            if (node == "n3")
                continue;
            _ = node == "n1" ? smr.Start(Total, Props.Create<Sum>()) : smr.StartProxy(Total);
            if (HasVault)
                _ = node == "n2" ? smr.StartAggregates(Vault, Props.Create<Account>()) : smr.StartAggregatesProxy(Vault);
        }

        _world.RunFor(TimeSpan.FromSeconds(15));
    }

    /// <summary>Adds up deposits, and replies with the sum.</summary>
    internal sealed class Sum : StateMachineActor<int>
    {
        public Sum()
            : base(0)
        {
            Command<Deposit>(static (sum, deposit) => (sum + deposit.Amount, sum + deposit.Amount));
            Snapshot(static sum => sum, static sum => sum);
        }
    }
}
