using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Smr.Cli.Server;
using Xunit;

namespace Akka.Smr.Cli.Tests.Server;

/// <summary>Tests what the server refuses before it starts a node.</summary>
public sealed class ServeOptionsTests
{
    [Theory]
    [InlineData("", "--data or SMR_DATA must be a folder")]
    [InlineData("--data d --http-port 0", "SMR_HTTP_PORT must be a number")]
    [InlineData("--data d --http-port 4051", "must differ")]
    [InlineData("--data d --bind localhost", "must be an IP address")]
    [InlineData("--data d --members n1=127.0.0.1", "n1=host:4051")]
    [InlineData("--data d --join-as n4", "Pass --members")]
    [InlineData("--data d --ledger-keys k", "without --ledger-policy")]
    [InlineData("--data d --journals coordination", "must not contain")]
    public async Task Bad_option_is_named(string options, string words) =>
        (await new Tool().Run($"serve {options}")).Expect(ExitCode.Usage, words);

    [Theory]
    [InlineData(null, null, false, true)]
    [InlineData("tls", null, false, true)]
    [InlineData(null, "token", false, true)]
    [InlineData("tls", "", false, true)]
    [InlineData("tls", "token", false, false)]
    [InlineData(null, null, true, false)]
    public void Another_interface_needs_TLS_and_a_token_or_consent(string? tls, string? token, bool consents, bool isRefused)
    {
        var settings = new ServerSettings
        {
            Bind = IPAddress.Any,
            Host = "localhost",
            DataFolder = "data",
            Members = ["n1=localhost:4051"],
            TlsFolder = tls,
            Token = token,
            AllowsUnauthenticated = consents,
        };

        Assert.Equal(isRefused, Record.Exception(settings.Check) is CommandException);
    }

    [Theory]
    [InlineData("akka.remote.dot-netty.tcp.hostname = 127.0.0.2", "use only --bind")]
    [InlineData("akka.smr.groups.jounal.backup.directory = backups", "add it to --journals")]
    [InlineData("akka.smr.backup.directry = backups", "not a known setting")]
    [InlineData("akka.remote.dot-netty.tcp.ssl.require-mutual-authentication = off", "use only --tls")]
    [InlineData("include \"other.conf\"", "cannot include")]
    [InlineData("akka.loglevel = INFO\nsmr.backup { directory = backups }", "Line 2 of the HOCON text")]
    public void File_that_changes_the_interface_or_would_be_ignored_is_refused(string hocon, string words)
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, hocon);
        var settings = new ServerSettings { Bind = IPAddress.Loopback, Host = "localhost", DataFolder = "data", ConfigFile = file };

        var refused = Record.Exception(() => ServerConfig.Of(settings));

        File.Delete(file);
        Assert.Contains(words, refused?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Member_can_be_a_witness_or_have_a_priority()
    {
        string[] list = ["n1=localhost:1 priority=3", "n2=localhost:2", "w=localhost:3 witness"];
        var settings = new ServerSettings { Bind = IPAddress.Loopback, Host = "localhost", DataFolder = "data", Members = list };

        settings.Check();
        var members = GroupSettings.Create("journal", ServerConfig.Of(settings)).Members;

        Assert.Equal([false, false, true], members.Select(static member => member.IsWitness));
        Assert.Equal((byte)3, members[0].Priority);
    }

    [Fact]
    public void Topics_get_the_certificates_and_host_name_and_leave_the_command_size_of_other_groups()
    {
        var config = WithTls("akka.smr.topics.kafka.users.shop = secret", etcdPort: null, kafkaPort: 1);

        Assert.Equal(Path.Combine("t", "tls.crt"), config.GetString("akka.smr.topics.kafka.tls.certificate"));
        Assert.Equal("localhost:1", config.GetString("akka.smr.topics.kafka.advertised-address"));
        Assert.All(["a", "coordination"], group => Assert.InRange(GroupSettings.Create(group, config).MaxCommandBytes, 120_000, 128_000));
    }

    [Theory]
    [InlineData("", 1, null, "akka.smr.coordination.etcd.tls.client-authorities")]
    [InlineData("coordination.etcd.users {}", 1, null, "akka.smr.coordination.etcd.tls.client-authorities")]
    [InlineData("coordination.etcd.users.shop = secret", 1, 2, "akka.smr.topics.kafka.tls.client-authorities")]
    public void Port_with_TLS_but_without_credentials_is_refused_with_its_setting(string hocon, int etcd, int? kafka, string setting)
    {
        var refused = Assert.Throws<CommandException>(() => WithTls($"akka.smr {{ {hocon} }}", etcd, kafka));

        Assert.Contains(setting, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Port_with_users_asks_for_no_certificate()
    {
        var config = WithTls("akka.smr.coordination.etcd.users { shop = secret }", etcdPort: 1, kafkaPort: null);

        Assert.False(config.HasPath("akka.smr.coordination.etcd.tls.client-authorities"));
    }

    [Fact]
    public async Task Used_port_is_named()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();

        var outcome = await new Tool().Run($"serve --data d --peer-port {((IPEndPoint)other.LocalEndpoint).Port}");

        outcome.Expect(ExitCode.Refused, "Change --peer-port");
    }

    private static Config WithTls(string hocon, int? etcdPort, int? kafkaPort)
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "node.conf");
        File.WriteAllText(file, hocon);
        return ServerConfig.Of(new()
        {
            Bind = IPAddress.Loopback,
            Host = "localhost",
            DataFolder = "d",
            Journals = ["a"],
            TlsFolder = "t",
            ConfigFile = file,
            EtcdPort = etcdPort,
            KafkaPort = kafkaPort,
            AllowsUnauthenticated = true,
        });
    }
}
