using System.Net;
using Akka.Smr.Cli.Server;
using Xunit;

namespace Akka.Smr.Cli.Tests.Server;

/// <summary>Tests the warning about a certificate that opens more than one port.</summary>
public sealed class SharedAuthoritiesTests
{
    // "peers" is a copy of the peers' authority, and "signed" is a certificate from it. Without a name, the port has its default.
    [Theory]
    [InlineData("", "", "etcd's clients also opens the peer port", "Kafka's clients also opens the peer port")]
    [InlineData("first", "", "Kafka's clients also opens the peer port")]
    [InlineData("first", "peers", "Kafka's clients also opens the peer port")]
    [InlineData("signed", "second", "etcd's clients also opens the peer port")]
    [InlineData("first", "first", "Kafka's clients also opens etcd's port")]
    [InlineData("first", "second")]
    [InlineData("passwords", "passwords")]
    public void Server_warns_of_each_port_whose_clients_can_open_another(string etcd, string kafka, params string[] expected)
    {
        using TestCertificateAuthority peers = new(), first = new(), second = new();
        File.WriteAllText(peers.PathOf("node.conf"), $"akka.smr {{\ncoordination.etcd {{ {Of(etcd)} }}\ntopics.kafka {{ {Of(kafka)} }} }}");
        var server = new ServerSettings
        {
            Bind = IPAddress.Loopback,
            Host = "localhost",
            DataFolder = "data",
            KafkaPort = 1,
            TlsFolder = peers.WriteNodeFolder(),
            ConfigFile = peers.PathOf("node.conf"),
        };

        var warnings = SharedAuthorities.Warnings(server, ServerConfig.Of(server)).ToList();

        Assert.Equal(expected.Length, warnings.Count);
        foreach (var (part, warning) in expected.Zip(warnings))
            Assert.Contains(part, warning, StringComparison.Ordinal);

        string Of(string clients) => clients switch
        {
            "" => "",
            "passwords" => "users.shop = secret",
            "signed" => $"tls.client-authorities = {peers.Quoted("client.pem")}",
            _ => $"tls.client-authorities = {(clients == "peers" ? peers : clients == "first" ? first : second).Quoted("authority.pem")}",
        };
    }
}
