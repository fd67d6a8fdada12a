using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.Events.Tests;

/// <summary>Three members of a group and one proxy node, all in this process.</summary>
public sealed class Nodes : IAsyncDisposable
{
    private readonly int[] _ports = FreePorts.Take(4);
    private readonly ActorSystem[] _systems;

    public Nodes(string feed = "")
    {
        _systems = [.. _ports.Select(port => Start(port, feed))];
        for (var i = 0; i < 3; i++)
            Smr.Get(_systems[i]).Start("accounts", Props.Create<Bank>());
        Smr.Get(Outside).StartProxy("accounts");
    }

    public ActorSystem this[int member] => _systems[member];

    /// <summary>The node without a replica.</summary>
    public ActorSystem Outside => _systems[3];

    public SmrClient Client => Smr.Get(Outside).Client("accounts");

    public async Task Move(int from, int count)
    {
        for (var amount = from; amount < from + count; amount++)
        {
            while (!(await Client.Execute<long>(new Move("ann", "bob", amount), "test", amount)).IsDone)
            {
                // A retry with the same session and sequence number is applied only once.
            }
        }
    }

    /// <summary>Stops a member without notifying the others.</summary>
    public Task Kill(int member) => _systems[member].Terminate();

    public async ValueTask DisposeAsync()
    {
        foreach (var system in _systems)
            await system.Terminate();
    }

    private ActorSystem Start(int port, string feed) => ActorSystem.Create("bank", ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = ERROR
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
          coordinated-shutdown { run-by-actor-system-terminate = off, terminate-actor-system = off, run-by-clr-shutdown-hook = off }
          persistence.journal.plugin = "akka.persistence.journal.inmem"
          persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
          smr.group {
            allow-volatile-journal = on
            request-timeout = 20 s
            raft { snapshot-after-entries = 50, trailing-entries = 5 }
            feed { {{feed}} }
          }
          smr.groups.accounts.members = [{{string.Join(", ", _ports.Take(3).Select((member, i) => $"\"n{i + 1}=akka.tcp://bank@127.0.0.1:{member}\""))}}]
        }
        """).WithFallback(SmrDefaults.Config));
}
