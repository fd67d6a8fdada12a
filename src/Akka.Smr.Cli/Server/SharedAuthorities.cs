using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Cli.Server;

/// <summary>Finds the ports whose clients' certificates also open another port of the server.</summary>
internal static class SharedAuthorities
{
    private const string Etcd = "akka.smr.coordination.etcd.tls.client-authorities";
    private const string Kafka = "akka.smr.topics.kafka.tls.client-authorities";

    public static IEnumerable<string> Warnings(ServerSettings server, Config config)
    {
        var peers = Read(server.Tls?.ClientAuthorities);
        var etcd = Read(FileIn(config, Etcd));
        var kafka = Read(server.KafkaPort is null ? null : FileIn(config, Kafka));
        if (Opens(etcd, peers))
            yield return Describe("etcd's", "the peer port, and with it all data, whatever its roles say", Etcd);
        if (Opens(kafka, peers))
            yield return Describe("Kafka's", "the peer port, and with it all data, including etcd's keys", Kafka);
        else if (Opens(kafka, etcd))
            yield return Describe("Kafka's", "etcd's port", Kafka);
        else if (Opens(etcd, kafka))
            yield return Describe("etcd's", "Kafka's port", Etcd);
    }

    private static string? FileIn(Config config, string key) => config.HasPath(key) ? new SettingsReader(config, "").FilePath(key) : null;

    private static string Describe(string client, string door, string key) =>
        $"The certificate of any of {client} clients also opens {door}. Issue those certificates from an authority of their own, and name "
        + $"it in {key}. See \"Access\" in docs/operations/server.md.";

    /// <summary>Returns true if one of the issuers is trusted, or is signed by a trusted authority.</summary>
    private static bool Opens(X509Certificate2Collection issuers, X509Certificate2Collection trusted) => issuers.Any(issuer =>
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(trusted);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;

        // A renewed authority is another certificate with the same key.
        return trusted.Any(other => other.GetPublicKeyString() == issuer.GetPublicKeyString()) || chain.Build(issuer);
    });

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
