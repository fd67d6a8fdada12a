using System.Net;
using Akka.Smr.Cli.Server;
using Xunit;

namespace Akka.Smr.Cli.Tests.Server;

/// <summary>Tests the checks for a certificate that opens more than one port.</summary>
public sealed class SharedAuthoritiesTests
{
    // "peers" is a copy of the peers' authority, and "signed" is a certificate from it.
    [Theory]
    [InlineData("peers", "second", "etcd's clients also opens the peer port", null)]
    [InlineData("signed", "second", "etcd's clients also opens the peer port", null)]
    [InlineData("first", "peers", "Kafka's clients also opens the peer port", null)]
    [InlineData("first", "first", null, "Kafka's clients also opens etcd's port")]
    [InlineData("first", "second", null, null)]
    [InlineData("passwords", "passwords", null, null)]
    public void Server_refuses_clients_that_are_peers_and_warns_of_shared_clients(string etcd, string kafka, string? error, string? warning)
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

        var config = ServerConfig.Of(server);

        AssertSays(error, Record.Exception(() => SharedAuthorities.Check(server, config))?.Message);
        AssertSays(warning, SharedAuthorities.Warning(server, config));

        static void AssertSays(string? words, string? text) =>
            Assert.True(words is null ? text is null : text?.Contains(words, StringComparison.Ordinal) == true, text);

        string Of(string clients) => clients switch
        {
            "passwords" => "users.shop = secret",
            "signed" => $"tls.client-authorities = {peers.Quoted("client.pem")}",
            _ => $"tls.client-authorities = {(clients == "peers" ? peers : clients == "first" ? first : second).Quoted("authority.pem")}",
        };
    }
}
