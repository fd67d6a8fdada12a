using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Xunit;

namespace Akka.Smr.Tests.Remoting;

/// <summary>Base class for tests of actor systems that have the defaults, and real connections on the loopback interface.</summary>
public abstract class RemotingTest : IAsyncLifetime
{
    protected static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly List<ActorSystem> _systems = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(static system => system.Terminate()));

    /// <summary>Starts an actor that records all messages of a type.</summary>
    protected static IActorRef Record<T>(ActorSystem system, ConcurrentQueue<T> messages, string? name = null) =>
        system.ActorOf(Props.Create<Recorder<T>>(messages), name);

    protected static ConcurrentQueue<Warning> WarningsOf(ActorSystem system)
    {
        var warnings = new ConcurrentQueue<Warning>();
        system.EventStream.Subscribe<Warning>(Record(system, warnings));
        return warnings;
    }

    protected static bool Has(IEnumerable<Warning> warnings, string part) =>
        warnings.Any(warning => $"{warning.Message}".Contains(part, StringComparison.Ordinal));

    protected ExtendedActorSystem Start(Config own)
    {
        _systems.Add(ActorSystem.Create("shop", own.WithFallback("""
            akka { loglevel = WARNING, stdout-loglevel = OFF, loggers = [], actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """).WithFallback(SmrDefaults.Config)));
        return (ExtendedActorSystem)_systems[^1];
    }

    private sealed class Recorder<T>(ConcurrentQueue<T> messages) : UntypedActor
    {
        protected override void OnReceive(object message) => messages.Enqueue((T)message);
    }
}
