using Akka.Configuration;
using Akka.Smr.Hosting;
using Akka.Smr.Model.HoconFiles;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Topics;

namespace Akka.Smr.Cli.Server;

/// <summary>Combines a server's options with its HOCON file.</summary>
internal static class ServerConfig
{
    private const string Tcp = "remote.dot-netty.tcp";
    private const string Etcd = "smr.coordination.etcd";
    private const string Kafka = "smr.topics.kafka";

    public static Config Of(ServerSettings server)
    {
        var file = server.ConfigFile is { } path ? Parse(path) : Config.Empty;
        var section = new HoconSection("akka");
        var members = server.Members.DefaultIfEmpty($"n1={server.Host}:{server.PeerPort}").Select(static member => member.Split('=', 2));
        section.Add(Key("--members", "smr.group.members"), [.. members.Select(member => $"{member[0]}={server.AddressOf(member[1])}")]);
        section.Add(Key("--data", "persistence.log.folder"), server.DataFolder);
        section.Add(Key("--bind", $"{Tcp}.hostname"), server.Bind.ToString());
        section.Add(Key("--host", $"{Tcp}.public-hostname"), server.Host);
        section.Add(Key("--peer-port", $"{Tcp}.port"), server.PeerPort);
        section.Add(Key("--tls", $"{Tcp}.enable-ssl"), server.Tls is not null);
        section.Add(Key("--tls", $"{Tcp}.ssl.certificate.path"), server.TlsFolder);
        section.Add(Key("--tls", $"{Tcp}.ssl.require-mutual-authentication"), true);
        section.Add(Key("--tls", $"{Tcp}.sockets.trusted-authorities"), server.Tls?.ClientAuthorities);
        section.Add(Key("--etcd-port", $"{Etcd}.port"), server.EtcdPort);
        section.Add(Key("--kafka-port", $"{Kafka}.port"), server.KafkaPort);
        section.Add(Key("--kafka-port", $"{Kafka}.group"), ReplicatedTopics.DefaultName);
        foreach (var listener in new[] { Etcd, Kafka })
        {
            section.Add(Key("--bind", $"{listener}.hostname"), server.Bind.ToString());
            section.Add(Key("--allow-unauthenticated", $"{listener}.allow-unauthenticated"), server.AllowsUnauthenticated);
        }

        if (server.Zone is not null)
            section.Add(Key("--zone", "smr.zone"), server.Zone);
        if (server.JoinAs is not null)
        {
            section.Add(Key("--join-as", "smr.node-name"), server.JoinAs);
            section.Add(Key("--join-as", "smr.group.bootstrap"), "join");
        }

        if (server.LedgerPolicy is not null)
        {
            section.Add(Key("--ledger-policy", $"smr.ledgers.{ServerSettings.LedgerName}.policy"), server.LedgerPolicy);
            section.Add(Key("--ledger-keys", $"smr.ledgers.{ServerSettings.LedgerName}.keys"), [.. server.LedgerKeys]);
        }

        var config = section.ToConfig().WithFallback(file).WithFallback(Defaults(server, file));
        CheckNames(server, config);
        if (server is { Tls: not null, EtcdPort: not null })
            RequireCredentials(file, "etcd", Etcd, "pass --etcd-port off");
        if (server is { Tls: not null, KafkaPort: not null })
            RequireCredentials(file, "Kafka", Kafka, "remove --kafka-port");
        return config;

        // The checks of the options hold only if the file cannot override them.
        string Key(string option, string key) => file.HasPath($"akka.{key}")
            ? throw new CommandException(ExitCode.Usage, $"{server.ConfigFile} sets akka.{key}. Remove it, and use only {option}.")
            : key;
    }

    /// <summary>Returns the names of the groups that the server runs.</summary>
    public static IEnumerable<string> GroupsOf(ServerSettings server, Config config) =>
        server.Journals.Prepend(config.GetString("akka.smr.coordination.group", "coordination"))
            .Concat(server.KafkaPort is null ? [] : [ReplicatedTopics.DefaultName])
            .Concat(server.LedgerPolicy is null ? [] : [ServerSettings.LedgerName]);

    /// <summary>Refuses unknown keys and groups. The backups of a misspelled group would otherwise never be taken.</summary>
    private static void CheckNames(ServerSettings server, Config config)
    {
        var settings = SmrSettings.Create(config);
        if (settings.Groups.Except([.. GroupsOf(server, config), settings.Site.Lease.Group]).FirstOrDefault() is { } unknown)
        {
            throw new CommandException(
                ExitCode.Usage,
                $"{server.ConfigFile} sets akka.smr.groups.{unknown}, but the server runs {string.Join(", ", GroupsOf(server, config))}. "
                + (unknown == ReplicatedTopics.DefaultName ? "Pass --kafka-port." : "Correct the name, or add it to --journals."));
        }
    }

    /// <summary>
    /// Refuses a port with TLS whose clients are not named. Loopback and <c>--allow-unauthenticated</c> are no exceptions, because the user
    /// of <c>--tls</c> expects that clients need a credential.
    /// </summary>
    private static void RequireCredentials(Config file, string product, string listener, string toClose)
    {
        var hasUsers = file.GetValue($"akka.{listener}.users")?.GetObject() is { Items.Count: > 0 };
        if (hasUsers || file.HasPath($"akka.{listener}.tls.client-authorities"))
            return;
        throw new CommandException(
            ExitCode.Usage,
            $"{product}'s port has no authority for its clients, and ca.crt is only for peers. In the --config file, set "
            + $"akka.{listener}.tls.client-authorities or akka.{listener}.users. If you do not need the port, {toClose}.");
    }

    private static Config Defaults(ServerSettings server, Config file)
    {
        var section = new HoconSection("akka");
        section.Add("actor.provider", "remote");
        section.Add("log-dead-letters", false);
        section.Add("smr.low-latency-gc", true);

        // No persistent actor runs here, but each replicated journal warns if the default journal is in memory.
        section.Add("persistence.journal.plugin", "akka.persistence.journal.log");
        if (server.Tls is { } tls)
        {
            foreach (var listener in new[] { Etcd, Kafka })
            {
                section.Add($"{listener}.tls.certificate", tls.Certificate);
                section.Add($"{listener}.tls.key", tls.Key);
            }
        }

        if (server.KafkaPort is { } port)
        {
            section.Add($"{Kafka}.advertised-address", $"{server.Host}:{port}");
            KeepCommandSizes(server, file, section);
        }

        return section.ToConfig();
    }

    /// <summary>
    /// Topics raise the frame size. The other groups must still fit the default frames of the applications that use them.
    /// </summary>
    private static void KeepCommandSizes(ServerSettings server, Config file, HoconSection section)
    {
        if (file.HasPath(FrameBudget.Key) || file.HasPath("akka.smr.group.max-command-bytes"))
            return;
        var frame = new FrameBudget(FrameBudget.MaxMessageBytes(Config.Empty));
        foreach (var group in GroupsOf(server, file).Except([ReplicatedTopics.DefaultName]))
            section.Add($"smr.groups.\"{group}\".max-command-bytes", frame.LargestCommand(GroupSettings.Create(group, file).Sessions));
    }

    private static Config Parse(string path)
    {
        try
        {
            var hocon = BoundedText.ReadFile(path, HoconLimits.Length);
            return SmrConfig.Parse(hocon, Environment.GetEnvironmentVariable, hasOtherReaders: false);
        }
        catch (Exception invalid) when (invalid is not OutOfMemoryException)
        {
            throw new CommandException(ExitCode.Usage, $"--config {path} cannot be used. {invalid.Message}");
        }
    }
}
