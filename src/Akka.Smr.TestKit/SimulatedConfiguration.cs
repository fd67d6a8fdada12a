using Akka.Configuration;
using Akka.Smr.TestKit.Loop;
using Akka.Smr.TestKit.Network;
using Akka.Smr.TestKit.Storage;
using Akka.Smr.Transport.Addressing;

namespace Akka.Smr.TestKit;

/// <summary>
/// Builds a simulated node's configuration on top of the user's. Dispatchers and timers run in the loop, connections use the simulated
/// network, and persistence plugins write to the node's simulated disk. Timeouts that Akka.NET measures with real clocks are disabled.
/// </summary>
internal static class SimulatedConfiguration
{
    private const string QuietLevel = "WARNING";

    private static readonly string Overrides = $$"""
        akka {
          loggers = [{{NameOf<TraceLogger>()}}]
          stdout-logger-class = {{NameOf<TraceLogger>()}}
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          scheduler.implementation = {{NameOf<SimulatedScheduler>()}}
          coordinated-shutdown {
            run-by-clr-shutdown-hook = off
            run-by-actor-system-terminate = off
            terminate-actor-system = off
            exit-clr = off
          }
          actor {
            default-dispatcher.type = {{NameOf<LoopDispatcherConfigurator>()}}
            internal-dispatcher.type = {{NameOf<LoopDispatcherConfigurator>()}}
          }
          smr.low-latency-gc = off
          smr.dispatchers {
            replicas.type = {{NameOf<LoopDispatcherConfigurator>()}}
            compute.type = {{NameOf<LoopDispatcherConfigurator>()}}
            tables.type = {{NameOf<LoopDispatcherConfigurator>()}}
            state-machines.type = {{NameOf<LoopDispatcherConfigurator>()}}
          }
          persistence.dispatchers {
            default-plugin-dispatcher.type = {{NameOf<LoopDispatcherConfigurator>()}}
            default-replay-dispatcher.type = {{NameOf<LoopDispatcherConfigurator>()}}
            default-stream-dispatcher.type = {{NameOf<LoopDispatcherConfigurator>()}}
          }
          remote {
            default-remote-dispatcher.type = {{NameOf<LoopDispatcherConfigurator>()}}

            # The transport has a gate of its own, in virtual time.
            retry-gate-closed-for = 0 s
            system-message-ack-piggyback-timeout = 100 d
            initial-system-message-delivery-timeout = 100 d
            transport-failure-detector.implementation-class = {{NameOf<SimulatedDeadlineDetector>()}}
            watch-failure-detector.implementation-class = {{NameOf<SimulatedPhiDetector>()}}
            dot-netty.tcp.transport-class = {{NameOf<SimulatedTransport>()}}
          }
          cluster {
            failure-detector.implementation-class = {{NameOf<SimulatedPhiDetector>()}}
            run-coordinated-shutdown-when-down = off

            # Joining is tried again at every tick until it succeeds, and not after ten seconds of the real clock.
            retry-unsuccessful-join-after = 0 s
          }
        }
        """;

    private static readonly Config Defaults = ConfigurationFactory.ParseString($"""
        akka.loglevel = {QuietLevel}
        akka.cluster.downing-provider-class = "Akka.Cluster.NoDowning, Akka.Cluster"
        akka.persistence.journal.plugin = akka.persistence.journal.simulated
        akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.simulated
        """);

    /// <summary>The configuration of a node's actor system.</summary>
    public static Config For(string node, Config? config)
    {
        var given = config ?? Config.Empty;
        var gate = given.GetTimeSpan("akka.remote.retry-gate-closed-for", TimeSpan.FromSeconds(5));

        // The simulated transport has the default of the socket transport.
        var pause = HeartbeatPause.IsLeftToDefaults(given) ? $"{HeartbeatPause.Key} = {HeartbeatPause.Short.TotalMilliseconds} ms" : "";
        var own = ConfigurationFactory.ParseString($$"""
            akka.stdout-loglevel = {{given.GetString("akka.loglevel", QuietLevel)}}
            akka.remote.dot-netty.tcp.simulated-gate = {{gate.TotalMilliseconds}} ms
            {{pause}}
            {{Plugins<SimulatedJournal>(given, "journal", TimeSpan.FromSeconds(10))}}
            {{Plugins<SimulatedSnapshotStore>(given, "snapshot-store", TimeSpan.FromSeconds(20))}}
            """);
        var endpoint = ConfigurationFactory.ParseString($$"""akka.remote.dot-netty.tcp { hostname = "{{node}}", port = 2552 }""");
        return own.WithFallback(ConfigurationFactory.ParseString(Overrides)).WithFallback(given).WithFallback(endpoint)
            .WithFallback(Defaults);
    }

    /// <summary>
    /// Returns the endpoint that a transport section binds and the one that it advertises. Port 0 is replaced when the transport binds.
    /// </summary>
    public static (SimulatedEndpoint Bound, SimulatedEndpoint Public) Endpoints(string node, Config transport)
    {
        var bound = new SimulatedEndpoint(HostOf(transport.GetString("hostname"), node), transport.GetInt("port"));
        var publicPort = transport.GetInt("public-port", 0);
        var publicHost = transport.GetString("public-hostname", "");
        return (bound, new SimulatedEndpoint(HostOf(publicHost, bound.Host), publicPort == 0 ? bound.Port : publicPort));
    }

    /// <summary>Maps a wildcard or missing host to the given name.</summary>
    private static string HostOf(string? host, string fallback) => host is null or "" or "0.0.0.0" or "::" ? fallback : host;

    /// <summary>
    /// Replaces every plugin of a kind with the simulated one. The simulated disk enforces the call timeout, because the circuit breaker
    /// would use a real timer.
    /// </summary>
    private static string Plugins<T>(Config config, string kind, TimeSpan defaultTimeout)
    {
        defaultTimeout = config.GetTimeSpan($"akka.persistence.{kind}-plugin-fallback.circuit-breaker.call-timeout", defaultTimeout);
        var plugins = new SortedSet<string>(StringComparer.Ordinal) { "simulated", "inmem", "local" };
        for (var section = config.GetConfig($"akka.persistence.{kind}"); section is { IsEmpty: false }; section = section.Fallback)
        {
            foreach (var (name, value) in section.Root.GetObject().Items)
            {
                if (value.IsObject())
                    plugins.Add(name);
            }
        }

        return string.Join('\n', plugins.Select(name =>
        {
            var path = $"akka.persistence.{kind}.{name}";
            var timeout = config.GetTimeSpan($"{path}.circuit-breaker.call-timeout", defaultTimeout);
            return $$"""{{path}} { class = {{NameOf<T>()}}, circuit-breaker.call-timeout = infinite, simulated-call-timeout = {{timeout.TotalMilliseconds}} ms }""";
        }));
    }

    private static string NameOf<T>() => $"\"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}\"";
}
