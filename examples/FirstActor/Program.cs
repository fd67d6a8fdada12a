using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr;
using Akka.Smr.StateMachines;

// Three nodes in one process, for demonstration. Every node gets the same member list.
ActorSystem[] nodes = [Start(4051), Start(4052), Start(4053)];
IActorRef[] accounts = [.. nodes.Select(node => Smr.Get(node).Start("accounts", Props.Create<Account>()))];
await Task.WhenAll(nodes.Select(node => Smr.Get(node).WaitUntilServing()));

Console.WriteLine(await accounts[0].Ask<Balance>(new Deposit(10), TimeSpan.FromSeconds(30)));
await nodes[0].Terminate();
Console.WriteLine(await accounts[1].Ask<Balance>(new Deposit(5), TimeSpan.FromSeconds(30)));
Console.WriteLine(await accounts[2].Ask<Balance>(new GetBalance(), TimeSpan.FromSeconds(30)));

// This program stops its nodes on purpose, so it hides Akka.Remote's warning that they are unreachable.
static ActorSystem Start(int port) => ActorSystem.Create("bank", BootstrapSetup.Create().WithConfig(ConfigOf(port))
    .And(new LogFilterBuilder().ExcludeMessageContaining("Tried to associate with unreachable remote address").Build()));

static Config ConfigOf(int port) => ConfigurationFactory.ParseString($$"""
    akka {
      loglevel = WARNING
      actor.provider = remote
      remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
      remote.dot-netty.tcp.transport-class = "Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets"
      persistence.journal.plugin = "akka.persistence.journal.inmem"
      persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
      smr.group.allow-volatile-journal = on    # the state is lost when all three nodes stop
      smr.groups.accounts.members = [
        "n1=akka.tcp://bank@127.0.0.1:4051", "n2=akka.tcp://bank@127.0.0.1:4052", "n3=akka.tcp://bank@127.0.0.1:4053"
      ]
    }
    """).WithFallback(SmrDefaults.Config);

public sealed record Deposit(decimal Amount);
public sealed record GetBalance;
public sealed record Balance(decimal Value);

public sealed class Account : StateMachineActor
{
    private decimal _balance;

    public Account()
    {
        Command<Deposit>(deposit => new Balance(_balance += deposit.Amount));
        Query<GetBalance>(_ => new Balance(_balance));
        Snapshot(() => new Balance(_balance), saved => _balance = saved.Value);
    }
}
