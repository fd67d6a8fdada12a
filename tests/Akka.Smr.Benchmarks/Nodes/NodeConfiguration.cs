using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Persistence.Sql;
using Akka.Remote.Sockets;
using Akka.Smr.Benchmarks.Machine;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>Configures a node as a user would: the cluster provider, and a journal that flushes every transaction.</summary>
internal static class NodeConfiguration
{
    public const string Group = "bench";
    public const string SqlJournal = "akka.persistence.journal.sql";
    public const string EmbeddedJournal = "akka.persistence.journal.log";

    public const string Region = "slots";

    /// <summary>A setting that disables automatic shard splits.</summary>
    public const string FixedShards = $$"""akka.smr.regions.{{Region}}.growth { split-above-bytes = 0, split-above-commands = 0 }""";

    private const string OfSystem = "akka.";

    // What WithSmrProcessDefaults adds, apart from the shutdown hook, which is off for all nodes.
    private const string ProcessDefaults = "akka.smr.low-latency-gc = on";

    /// <summary>The serializer configuration for the state machine's messages.</summary>
    public static string Blobs { get; } = $$"""
        akka.actor {
          serializers.blob = "{{typeof(BlobSerializer).AssemblyQualifiedName}}"
          serialization-bindings { "{{typeof(IBlobMessage).AssemblyQualifiedName}}" = blob }
        }
        """;

    /// <summary>The template's <c>app.conf</c> and its process defaults, as one setting of the actor system.</summary>
    public static string Template
    {
        get
        {
            using var file = new StreamReader(typeof(NodeConfiguration).Assembly.GetManifestResourceStream("app.conf")!);
            return AsSetting(file.ReadToEnd());
        }
    }

    /// <summary>Returns the <see cref="Template"/> of another build, which must be in its checkout. Null stands for this build.</summary>
    public static string TemplateOf(string? build) => build is null
        ? Template
        : AsSetting(File.ReadAllText(Path.GetFullPath($"{build}/../../../../../../src/Akka.Smr.Templates/content/smr/SmrApp/app.conf")));

    /// <summary>Settings that begin with "akka." apply to the actor system. All others apply to the group.</summary>
    public static Config Of(NodeOptions options) => ConfigurationFactory
        .ParseString(string.Join('\n', options.Settings.Where(IsOfSystem)))
        .WithFallback(Defaults(options))
        .WithFallback(Blobs)
        .WithFallback(SmrDefaults.Config)
        .WithFallback(SqlPersistence.DefaultConfiguration)
        .WithFallback(LogPersistence.DefaultConfig);

    /// <summary>Returns the settings that select the embedded journal ("log") or Akka.Persistence.Sql on SQLite ("sqlite").</summary>
    public static string[] Journal(string name) => name switch
    {
        "log" =>
        [
            $"akka.persistence.journal.plugin = {EmbeddedJournal}",
            "akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.files",
        ],
        "sqlite" => [],
        _ => throw new ArgumentException($"There is no journal called {name}: --journal log, or sqlite."),
    };

    /// <summary>Returns the settings that select Akka.NET's transport ("dotnetty") or the socket transport ("sockets").</summary>
    public static string[] Transport(string name) => name switch
    {
        "dotnetty" => [],
        "sockets" => [$"akka.remote.dot-netty.tcp.transport-class = \"{typeof(SocketTransport)}, Akka.Remote.Sockets\""],
        _ => throw new ArgumentException($"There is no transport called {name}: --transport dotnetty, or sockets."),
    };

    /// <summary>One file for the journals of all nodes.</summary>
    public static string[] SharedSqlite(string folder) => Shared(ConnectionTo(Path.Combine(folder, "shared.db")), "SQLite.MS");

    /// <summary>
    /// One database for the journals of all nodes. Unless the connection string sets a pool size, the pools of three nodes fit in
    /// PostgreSQL's default of 100 connections. A refused connection would open the journal's circuit breaker.
    /// </summary>
    public static string[] SharedPostgres(string connection)
    {
        var builder = new NpgsqlConnectionStringBuilder(connection);
        if (!builder.ShouldSerialize("Maximum Pool Size"))
            builder.MaxPoolSize = 30;
        return Shared(builder.ConnectionString, "PostgreSQL.15");
    }

    private static string[] Shared(string connection, string provider) =>
    [
        .. new[] { "journal", "snapshot-store" }.SelectMany(plugin => new[]
        {
            $"akka.persistence.{plugin}.sql.connection-string = \"{connection}\"",
            $"akka.persistence.{plugin}.sql.provider-name = \"{provider}\"",

            // Three nodes that write to one file block each other.
            $"akka.persistence.{plugin}.sql.circuit-breaker.call-timeout = 30 s",
        }),
        "akka.cluster.downing-provider-class = \"Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster\"",
    ];

    private static string AsSetting(string file) => $"{ProcessDefaults}\n{file}";

    private static bool IsOfSystem(string setting) => setting.StartsWith(OfSystem, StringComparison.Ordinal);

    private static Config Defaults(NodeOptions options) => ConfigurationFactory.ParseString($$"""
        akka {
          # Nodes that are killed are what is measured, and no news.
          loglevel = ERROR
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          actor.provider = cluster
          remote {
            log-remote-lifecycle-events = off
            dot-netty.tcp {
              hostname = "127.0.0.1"
              port = {{options.Port}}
              maximum-frame-size = 4000000b
              send-buffer-size = 8000000b
              receive-buffer-size = 8000000b
            }
          }
          cluster { seed-nodes = [], downing-provider-class = "" }
          coordinated-shutdown {
            run-by-clr-shutdown-hook = off
            exit-clr = off
            phases { cluster-leave.timeout = 2s, cluster-exiting.timeout = 2s, cluster-exiting-done.timeout = 1s, cluster-shutdown.timeout = 2s }
          }
          persistence {
            log.folder = "{{Path.Combine(options.Folder, "log")}}"
            journal {
              plugin = {{SqlJournal}}
              sql {
                {{SqliteAt(options, "journal.db")}}
                plugin-dispatcher = "akka.persistence.dispatchers.journal"
                replay-batch-size = 200
              }
            }
            snapshot-store {
              plugin = "akka.persistence.snapshot-store.sql"
              sql {
                {{SqliteAt(options, "snapshots.db")}}
                plugin-dispatcher = "akka.persistence.dispatchers.snapshots"
              }
            }
            dispatchers {
              journal { type = "Akka.Smr.Runtime.BlockingDispatcherConfigurator, Akka.Smr", throughput = 10, dedicated-thread-pool { thread-count = 2 } }
              snapshots { type = "Akka.Smr.Runtime.BlockingDispatcherConfigurator, Akka.Smr", throughput = 10, dedicated-thread-pool { thread-count = 1 } }
            }
          }
          smr {
            node-name = "{{options.Name}}"
            regions.{{Region}}.members = [{{string.Join(", ", options.Peers.Split(',').Select(MemberOf))}}]
            groups.{{Group}} {
              members = [{{string.Join(", ", options.Peers.Split(',').Select(MemberOf))}}]
              bootstrap = {{(options.Joins ? "join" : "new")}}
              {{string.Join("\n      ", options.Settings.Where(setting => !IsOfSystem(setting)))}}
            }
          }
        }
        """);

    private static string MemberOf(string peer)
    {
        var at = peer.IndexOf('=', StringComparison.Ordinal);
        return $"\"{peer[..at]}=akka.tcp://{NodeOptions.SystemName}@127.0.0.1:{peer[(at + 1)..]}\"";
    }

    private static string SqliteAt(NodeOptions options, string name) => $"""
        provider-name = "SQLite.MS"
                    connection-string = "{ConnectionTo(Path.Combine(options.Folder, name))}"
        """;

    /// <summary>A connection string cannot enable WAL mode, but the mode persists once it is set on the file.</summary>
    private static string ConnectionTo(string file)
    {
        var connectionString = new SqliteConnectionStringBuilder { DataSource = file }.ToString();
        using (var connection = new SqliteConnection(connectionString + ";Pooling=false"))
        {
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = "PRAGMA journal_mode = WAL";
            command.ExecuteNonQuery();
        }

        return connectionString;
    }
}
