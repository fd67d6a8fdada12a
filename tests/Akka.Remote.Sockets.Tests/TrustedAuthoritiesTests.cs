using System.Diagnostics.Metrics;
using Akka.Configuration;
using Akka.Remote.Sockets.Tls;
using Akka.Remote.Transport;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Remote.Sockets.Tests;

/// <summary>Tests the node's own authorities and their expiry. The gauges belong to the process, so these tests run alone.</summary>
[CollectionDefinition(nameof(TrustedAuthoritiesTests), DisableParallelization = true)]
[Collection(nameof(TrustedAuthoritiesTests))]
public sealed class TrustedAuthoritiesTests : IDisposable
{
    private readonly IssuedCertificates _own = new();
    private readonly IssuedCertificates _other = new();

    public TrustedAuthoritiesTests()
    {
        _own.WritePem();
        _other.WritePem();
    }

    private string AuthoritiesFile => $"{_own.Folder}/ca.crt";

    private string Trust => $"sockets.trusted-authorities = \"{AuthoritiesFile}\"\n";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Peer_of_another_authority_is_refused_until_the_file_has_its_root(bool hasValidator)
    {
        using var inCode = new Certificate();
        var setup = hasValidator ? new DotNettySslSetup(inCode.Value, false, true, static (_, _, _, _, _) => true) : null;
        await using var node = await Start(Presenting(_own) + Trust, setup);
        await using var peer = await Start(Presenting(_other) + "ssl.suppress-validation = on");

        // With TLS 1.3, a client may complete its handshake before the server refuses it.
        await Record.ExceptionAsync(() => peer.Associate(node.Address));
        Assert.Contains("chain validation failed", await node.Warnings.Next());
        await Assert.ThrowsAsync<InvalidAssociationException>(() => node.Associate(peer.Address));
        Assert.False(node.HasAccepted);

        WriteAuthorities(_own.RootValidFor(24), _other.RootValidFor(24));
        await (await peer.Connect(node.Address)).AssertDelivers(await node.Accept());
    }

    [Fact]
    public async Task File_that_becomes_unusable_leaves_the_previous_authorities()
    {
        await using var node = await Start(Presenting(_own) + Trust);
        await using var peer = await Start(Presenting(_own) + Trust);

        WriteAuthorities();

        await (await peer.Connect(node.Address)).AssertDelivers(await node.Accept());
        Assert.Contains("keeps its previous authorities", await node.Warnings.Next());
    }

    [Theory]
    [InlineData("enable-ssl = off", "would have no effect")]
    [InlineData("ssl.suppress-validation = on", "would have no effect")]
    [InlineData("sockets.trusted-authorities = [a, b]", "is a list")]
    [InlineData("sockets.trusted-authorities = \"FOLDER/none.crt\"", "cannot be loaded")]
    [InlineData("sockets.trusted-authorities = \"FOLDER/tls.crt\"", "Add the root authority")]
    public async Task Authorities_that_cannot_apply_fail_the_start(string setting, string words)
    {
        var settings = Presenting(_own) + Trust + setting.Replace("FOLDER", _own.Folder, StringComparison.Ordinal);
        Assert.Contains(words, (await Assert.ThrowsAsync<ConfigurationException>(() => Start(settings))).Message);
    }

    [Fact]
    public async Task Authorities_are_refused_with_DotNetty()
    {
        await using var node = new Node(Node.DotNetty, Presenting(_own) + Trust);
        Assert.Contains("with DotNetty", Assert.Throws<ConfigurationException>(() => DotNettyTls.Monitor(node.System)).Message);
    }

    [Fact]
    public async Task Gauge_counts_the_root_of_the_certificate_until_that_root_is_renewed()
    {
        await using var node = await Start(Presenting(_own) + Trust);

        WriteAuthorities(_own.RootValidFor(3), _other.RootValidFor(100));
        Assert.Equal([3], HoursLeft());
        WriteAuthorities(_own.RootValidFor(-2), _other.RootValidFor(100));
        Assert.Equal([-2], HoursLeft());
        WriteAuthorities(_own.RootValidFor(3), _own.RootValidFor(100));
        Assert.Equal([24], HoursLeft());
    }

    [Theory]
    [InlineData(Node.Sockets)]
    [InlineData(Node.DotNetty)]
    public async Task Each_transport_has_one_gauge_that_counts_the_root_in_the_folder(string transport)
    {
        WriteAuthorities(_own.RootValidFor(3));
        await using (var node = new Node(transport, Presenting(_own)))
        {
            DotNettyTls.Monitor(node.System);
            await Waiting.Until("the folder is read", static () => HoursLeft() is not [0]);
            Assert.Equal([3], HoursLeft());
        }

        await Waiting.Until("the gauge is removed", static () => HoursLeft() is []);
    }

    public void Dispose()
    {
        _own.Dispose();
        _other.Dispose();
    }

    private static string Presenting(IssuedCertificates issued) => $"enable-ssl = on, ssl.certificate.path = \"{issued.Folder}\"\n";

    private static Task<BareTransport> Start(string settings, DotNettySslSetup? setup = null) =>
        BareTransport.Start(settings, setup, closeTimeout: "100 ms");

    private static List<int> HoursLeft()
    {
        List<int> hours = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name == "akka.certificate.remaining")
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, seconds, _, _) => hours.Add((int)Math.Round(seconds / 3600)));
        listener.Start();
        listener.RecordObservableInstruments();
        return hours;
    }

    private void WriteAuthorities(params string[] roots) => File.WriteAllLines(AuthoritiesFile, roots);
}
