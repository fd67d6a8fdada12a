using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.Coordination.Etcd.Tests.Nodes;

/// <summary>The two members of a store on disk. They stop without a final snapshot, as in a crash, and one alone has no leader.</summary>
internal sealed class DurablePair : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int[] _ports = FreePorts.Take(2);
    private readonly List<ActorSystem> _running = [];

    public string PathOf(string name) => Path.Combine(_folder.Path, name).Replace('\\', '/');

    /// <param name="member">0 or 1.</param>
    /// <param name="smr">HOCON of <c>akka.smr</c>.</param>
    /// <param name="disk">Selects the member's folder.</param>
    public ActorSystem Start(int member, string smr = "", string disk = "first")
    {
        _running.Add(ActorSystem.Create("pair", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[member]}} }
              extensions = ["Akka.Smr.Coordination.Etcd.EtcdServerProvider, Akka.Smr.Coordination.Etcd"]
              coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
              persistence.log.folder = "{{PathOf($"{disk}-{member}")}}"
              smr {
                group {
                  journal-plugin-id = "akka.persistence.journal.log"
                  snapshot-plugin-id = "akka.persistence.snapshot-store.files"
                  request-timeout = 20 s
                }
                groups.coordination.members = ["n1=akka.tcp://pair@127.0.0.1:{{_ports[0]}}", "n2=akka.tcp://pair@127.0.0.1:{{_ports[1]}}"]
                coordination.etcd.port = 0
                {{smr}}
              }
            }
            """).WithFallback(SmrDefaults.Config).WithFallback(Persistence.Log.LogPersistence.DefaultConfig)));
        return _running[^1];
    }

    public async Task Crash()
    {
        await Task.WhenAll(_running.Select(static system => system.Terminate()));
        _running.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await Crash();
        _folder.Dispose();
    }
}
