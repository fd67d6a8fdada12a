using Akka.Actor;
using Akka.Configuration;
using Grpc.Net.Client;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Nodes;

/// <summary>An in-process actor system that hosts its own store and serves etcd clients, as an application's node would.</summary>
public sealed class EtcdNode : IAsyncLifetime, IAsyncDisposable
{
    private readonly ActorSystem _system;

    public EtcdNode()
        : this("")
    {
    }

    /// <param name="settings">HOCON of <c>akka.smr.coordination.etcd</c>.</param>
    /// <param name="group">HOCON of the store's group.</param>
    internal EtcdNode(string settings, string group = "")
    {
        _system = Start(settings, group: group);
        Server = EtcdServer.Get(_system);
        Channel = GrpcChannel.ForAddress(Server.Address);
    }

    public Coordination Coordination => Coordination.Get(_system);

    public ActorSystem System => _system;

    public EtcdServer Server { get; }

    internal GrpcChannel Channel { get; }

    /// <summary>Starts an actor system with these settings. By default it listens on a free loopback port.</summary>
    public static ActorSystem Start(
        string settings, string extensions = "\"Akka.Smr.Coordination.Etcd.EtcdServerProvider, Akka.Smr.Coordination.Etcd\"",
        string group = "") =>
        ActorSystem.Create("served", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = ERROR
              extensions = [{{extensions}}]
              coordinated-shutdown { run-by-clr-shutdown-hook = off, exit-clr = off }
              persistence.journal.plugin = "akka.persistence.journal.inmem"
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
              smr.group { allow-volatile-journal = on, request-timeout = 20 s }
              smr.groups.coordination { {{group}} }
              smr.coordination.etcd {
                port = 0
                {{settings}}
              }
            }
            """).WithFallback(SmrDefaults.Config));

    public async Task InitializeAsync() => await Coordination.Keys.List("there-is-none");

    public async ValueTask DisposeAsync()
    {
        Channel.Dispose();
        await _system.Terminate();
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();
}
