using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Shared;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Cli.Server;

/// <summary>Finds the ports whose clients' certificates also open another port of the server.</summary>
internal static class SharedAuthorities
{
    private const string Etcd = "akka.smr.coordination.etcd.tls.client-authorities";
    private const string Kafka = "akka.smr.topics.kafka.tls.client-authorities";

    /// <summary>Throws if the certificates of a port's clients would also be admitted as peers.</summary>
    public static void Check(ServerSettings server, Config config)
    {
        var peers = Read(server.Tls?.ClientAuthorities);
        if (Authorities.Overlap(OfClients(server.EtcdPort, config, Etcd), peers))
            throw new CommandException(ExitCode.Usage, Describe("etcd's", "the peer port, and all data, whatever its roles say", Etcd));
        if (Authorities.Overlap(OfClients(server.KafkaPort, config, Kafka), peers))
            throw new CommandException(ExitCode.Usage, Describe("Kafka's", "the peer port, and all data, including etcd's keys", Kafka));
    }

    /// <summary>Returns a warning if etcd's and Kafka's ports share clients, which the user may intend.</summary>
    public static string? Warning(ServerSettings server, Config config)
    {
        var etcd = OfClients(server.EtcdPort, config, Etcd);
        var kafka = OfClients(server.KafkaPort, config, Kafka);
        return Authorities.Overlap(kafka, etcd) ? Describe("Kafka's", "etcd's port", Kafka)
            : Authorities.Overlap(etcd, kafka) ? Describe("etcd's", "Kafka's port", Etcd)
            : null;
    }

    private static X509Certificate2Collection OfClients(int? port, Config config, string key) =>
        Read(port is not null && config.HasPath(key) ? new SettingsReader(config, "").FilePath(key) : null);

    private static string Describe(string client, string port, string key) =>
        $"The certificate of any of {client} clients also opens {port}. Issue those certificates from an authority of their own, and name "
        + $"only that one in {key}. See \"Access\" in docs/operations/server.md.";

    // The listener reports a file that cannot be read.
    private static X509Certificate2Collection Read(string? file)
    {
        var authorities = new X509Certificate2Collection();
        try
        {
            if (!string.IsNullOrEmpty(file))
                authorities.ImportFromPemFile(file);
            return authorities;
        }
        catch (Exception unreadable)
            when (unreadable is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            return [];
        }
    }
}
