using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Remote.Sockets.Tests.Support;

/// <summary>Creates quiet actor systems.</summary>
internal static class Systems
{
    public static ExtendedActorSystem Create(Config config, DotNettySslSetup? tls = null)
    {
        ActorSystemSetup setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config.WithFallback($$"""
            akka { loglevel = WARNING, stdout-loglevel = OFF, loggers = ["{{typeof(NoLogger).AssemblyQualifiedName}}"] }
            akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """)));
        return (ExtendedActorSystem)ActorSystem.Create("test", tls is null ? setup : setup.And(tls));
    }

    /// <summary>Returns the text of all warnings and errors from now on.</summary>
    public static Inbox<string> Warnings(ActorSystem system)
    {
        var lines = new Inbox<string>();
        var recorder = system.ActorOf(Props.Create(() => new Recorder(lines)));
        system.EventStream.Subscribe(recorder, typeof(Warning));
        system.EventStream.Subscribe(recorder, typeof(Error));
        return lines;
    }

    internal sealed class NoLogger : ReceiveActor
    {
        public NoLogger()
        {
            Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
            ReceiveAny(_ => { });
        }
    }

    private sealed class Recorder(Inbox<string> lines) : UntypedActor
    {
        protected override void OnReceive(object message) => lines.Add(((LogEvent)message).Message.ToString()!);
    }
}
