using Akka.Configuration;
using Akka.Shared.Listeners;
using Akka.Smr.Coordination.Etcd.Settings;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Settings;

public class SettingsTests
{
    [Fact]
    public void Server_listens_on_loopback_by_default()
    {
        var settings = Read("");
        Assert.Equal("127.0.0.1", ListenEndpoint.AddressOf(settings).ToString());
        Assert.Equal(2379, settings.Port);
        Assert.Empty(settings.Users);
        Assert.False(settings.Tls.IsOn);
    }

    [Fact]
    public void Every_setting_is_parsed()
    {
        var settings = Read("""
            hostname = localhost, port = 1, token-time-to-live = 2 s, max-request-bytes = 3 KiB, max-operations = 4, max-watches = 5, progress-interval = 6 s
            users { shop = a, "an.other" = b }
            tls { certificate = c, key = k, password = p, client-authorities = a }
            """);
        Assert.Equal(
            ("localhost", 1, TimeSpan.FromSeconds(2), 3072),
            (settings.Hostname, settings.Port, settings.TokenTimeToLive, settings.MaxRequestBytes));
        Assert.Equal((4, 5, TimeSpan.FromSeconds(6)), (settings.MaxOperations, settings.MaxWatches, settings.ProgressInterval));
        Assert.Equal(new TlsSettings("c", "k", "p", "a"), settings.Tls);
        Assert.Equal("b", settings.Users["an.other"]);
    }

    [Theory]
    [InlineData("hostname = 0.0.0.0", "tls.certificate")]
    [InlineData("hostname = \"::\"", "tls.certificate")]
    [InlineData("hostname = 10.0.0.1, users { shop = secret }", "tls.certificate")]
    [InlineData("hostname = 10.0.0.1, tls { certificate = a.pem, key = b.pem }", "users")]
    [InlineData("hostname = store.example", "hostname")]
    public void Non_loopback_address_without_TLS_and_authentication_is_rejected(string written, string key)
    {
        var refused = Assert.Throws<ConfigurationException>(() => ListenEndpoint.AddressOf(Read(written)));
        Assert.StartsWith("akka.smr.coordination.etcd.hostname = ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(key, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("users { shop = secret }")]
    [InlineData("tls.client-authorities = ca.pem")]
    public void Non_loopback_address_is_allowed_with_TLS_and_authentication(string written) =>
        Assert.Equal("0.0.0.0", ListenEndpoint.AddressOf(Read($"hostname = 0.0.0.0, tls.certificate = a.pem, {written}")).ToString());

    [Theory]
    [InlineData("port = 65536", "etcd.port")]
    [InlineData("token-time-to-live = 1 ms", "etcd.token-time-to-live")]
    [InlineData("max-request-bytes = 1", "etcd.max-request-bytes")]
    [InlineData("max-reply-memory = 1 KiB", "etcd.max-reply-memory")]
    [InlineData("max-operations = 0", "etcd.max-operations")]
    [InlineData("max-connections = 0", "etcd.max-connections")]
    [InlineData("max-watches = 0", "etcd.max-watches")]
    [InlineData("progress-interval = 0 s", "etcd.progress-interval")]
    [InlineData("users { shop = \"\" }", "etcd.users.shop")]
    [InlineData("tls.key = a.pem", "etcd.tls.key")]
    [InlineData("tls.client-authorities = a.pem", "etcd.tls.client-authorities")]
    [InlineData("hostnam = localhost", "The closest valid key is hostname.")]
    public void Invalid_setting_is_rejected_with_its_key_in_the_error(string written, string named) =>
        Assert.Contains(named, Assert.Throws<ConfigurationException>(() => Read(written)).Message, StringComparison.Ordinal);

    private static EtcdSettings Read(string written) =>
        EtcdSettings.Create(ConfigurationFactory.ParseString($"akka.smr.coordination.etcd {{ {written} }}"));
}
