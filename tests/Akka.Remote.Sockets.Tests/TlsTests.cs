using Akka.IO;
using Akka.Remote.Sockets.Tls;
using Akka.Remote.Transport;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Remote.Sockets.Tests;

[Trait("Category", "Slow")]
public sealed class TlsTests : IDisposable
{
    private const string Tls = "enable-ssl = true";

    private readonly Certificate _certificate = new();
    private readonly Certificate _other = new();

    [Fact]
    public async Task Client_refuses_a_server_with_an_untrusted_certificate()
    {
        await using var server = await Start(_certificate.Settings);
        await using var client = await Start(_certificate.Settings + "ssl.suppress-validation = false");

        var failure = await Assert.ThrowsAsync<InvalidAssociationException>(() => client.Associate(server.Address));

        Assert.StartsWith($"The TLS handshake with {server.Address} failed.", failure.Message);
        Assert.Contains("chain validation failed", await client.Warnings.Next());
    }

    [Theory]
    [InlineData("ssl.suppress-validation = false", "", "chain validation failed")]
    [InlineData("", "ssl.require-mutual-authentication = false", "presented no TLS certificate")]
    public async Task Server_refuses_a_client_without_a_trusted_certificate(string ofServer, string ofClient, string reason)
    {
        await using var server = await Start(_certificate.Settings + ofServer);
        await using var client = await Start(_certificate.Settings + ofClient);
        var audited = new TaskCompletionSource<(bool HasCertificate, string Address)>();
        RefusedPeers.Of(server.Transport.System).Report =
            (presented, address) => audited.TrySetResult((presented is not null, address));

        await AssertRefused(client, server);

        Assert.Equal((ofClient == "", "127.0.0.1"), await audited.Task.WaitAsync(Polling.DefaultTimeout));
        Assert.Contains(reason, await server.Warnings.Next());
        Assert.Contains("Refused the connection from 127.0.0.1:", await server.Warnings.Next());
        Assert.False(server.HasAccepted);
    }

    [Fact]
    public async Task Validator_of_the_setup_decides_in_place_of_the_HOCON_settings()
    {
        await using var server = await Start(_other.Settings, _certificate.Trusting(_certificate));
        await using var stranger = await Start(Tls, _other.Trusting(_certificate));
        await using var member = await Start(Tls, _certificate.Trusting(_certificate));

        await AssertRefused(stranger, server);

        await (await member.Connect(server.Address)).AssertDelivers(await server.Accept());
    }

    [Fact]
    public async Task Host_name_is_checked_against_the_certificate_if_configured()
    {
        await using var server = await Start(_certificate.Settings);
        await using var client = await Start(_certificate.Settings + "ssl.validate-certificate-hostname = true");

        await (await client.Connect(server.Address)).AssertDelivers(await server.Accept());
        await Assert.ThrowsAsync<InvalidAssociationException>(() => client.Associate(server.Address.WithHost("localhost")));

        Assert.Contains("Hostname validation failed", await client.Warnings.Next());
    }

    [Fact]
    public async Task Certificate_is_taken_from_a_folder()
    {
        await using var server = await Start(_certificate.Settings + $"ssl.certificate.path = \"{_certificate.Folder}\"");
        await using var client = await Start(Tls, _other.Trusting(_certificate));

        await (await client.Connect(server.Address)).AssertDelivers(await server.Accept());
    }

    [Fact]
    public async Task New_connections_use_a_renewed_certificate_and_existing_ones_stay_open()
    {
        var current = _certificate;
        await using var server = await Start(
            Tls, DotNettySslSetup.FromSource(TlsCertificateSource.FromCallback(() => current.Value), true, true, false, null));
        await using var before = await Start(Tls, _other.Trusting(_certificate));
        await using var after = await Start(Tls, _other.Trusting(_other));
        var (outbound, inbound) = (await before.Connect(server.Address), await server.Accept());

        current = _other;

        await (await after.Connect(server.Address)).AssertDelivers(await server.Accept());
        await outbound.AssertDelivers(inbound);
    }

    [Fact]
    public async Task Unusable_renewal_is_reported_and_the_previous_certificate_stays_in_use()
    {
        await File.WriteAllTextAsync($"{_certificate.Folder}/renewed.pfx", "truncated");
        await using var server = await Start(_certificate.Settings + $"ssl.certificate.path = \"{_certificate.Folder}\"");
        await using var client = await Start(Tls, _other.Trusting(_certificate));

        await (await client.Connect(server.Address)).AssertDelivers(await server.Accept());

        Assert.Contains("renewed.pfx", await server.Warnings.Next());
    }

    [Fact]
    public async Task Validator_that_blocks_delays_no_established_connection()
    {
        using var release = new ManualResetEventSlim();
        var blocked = new Inbox<string>();
        await using var server = await Start(Tls, new(_certificate.Value, false, true, (presented, _, peer, _, _) =>
        {
            if (presented!.Thumbprint == _certificate.Value.Thumbprint)
                return true;
            blocked.Add(peer);
            return release.Wait(2 * Waiting.Limit);
        }));
        await using var slow = await Start(_other.Settings);
        var (outbound, inbound) = (await server.Connect(server.Address), await server.Accept());
        var connecting = slow.Connect(server.Address);
        await blocked.Next();

        await outbound.AssertDelivers(inbound);

        release.Set();
        await (await connecting).AssertDelivers(await server.Accept());
    }

    [Fact]
    public async Task Server_that_does_not_answer_fails_the_handshake_after_the_connection_timeout()
    {
        await using var client = await Start(_certificate.Settings + "connection-timeout = 300 ms");
        using var silent = RawSockets.Bind();
        silent.Listen();

        var failure = await Assert.ThrowsAsync<InvalidAssociationException>(() => client.Associate(RawSockets.AddressOf(silent)));

        Assert.Contains("within connection-timeout", failure.Message);
    }

    [Fact]
    public async Task Server_that_closes_during_the_handshake_fails_only_that_attempt()
    {
        await using var client = await Start(_certificate.Settings);
        using var closing = RawSockets.Bind();
        closing.Listen();

        var attempt = client.Associate(RawSockets.AddressOf(closing));
        (await closing.AcceptAsync()).Close();

        await Assert.ThrowsAsync<InvalidAssociationException>(() => attempt);
        await (await client.Connect(client.Address)).AssertDelivers(await client.Accept());
    }

    [Fact]
    public async Task Client_that_stalls_in_the_handshake_is_closed_after_the_connection_timeout()
    {
        await using var server = await Start(_certificate.Settings + "connection-timeout = 300 ms");
        using var client = await server.Dial();

        await client.SendAsync(new byte[] { 0x16, 3 });

        await client.ReadToEnd();
        Assert.False(server.HasAccepted);
    }

    [Fact]
    public async Task Plaintext_on_a_TLS_port_is_logged_and_a_probe_that_only_connects_is_not()
    {
        await using var server = await Start(_certificate.Settings);
        using var probe = await server.Dial();
        probe.Shutdown(System.Net.Sockets.SocketShutdown.Send);
        await probe.ReadToEnd();
        using var plain = await server.Dial();

        await plain.SendAsync("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray());

        await plain.ReadToEnd();
        Assert.StartsWith($"Refused the connection from {plain.LocalEndPoint}: the TLS handshake failed.", await server.Warnings.Next());
        Assert.False(server.HasAccepted);
    }

    [Fact]
    public async Task Oversized_frame_inside_TLS_closes_the_connection()
    {
        await using var server = await Start(_certificate.Settings + "maximum-frame-size = 32000b");
        await using var client = await Start(_certificate.Settings);
        var (outbound, inbound) = (await client.Connect(server.Address), await server.Accept());

        Assert.True(outbound.Write(new byte[31_997]));

        await inbound.AssertClosed();
        await outbound.AssertClosed();
        Assert.Contains("a frame of 32001 bytes", await server.Warnings.Next());
    }

    [Fact]
    public async Task Corrupt_record_closes_the_connection()
    {
        await using var node = await Start(_certificate.Settings);
        var (outbound, inbound) = (await node.Connect(node.Address), await node.Accept());
        var channel = ((Connections.Connection)outbound.Handle).Channel;

        channel.Enqueue([0x17, 3, 3, 0, 40], new byte[40]);
        channel.Flush();

        await inbound.AssertClosed();
        var expected = $"Closed the connection with {inbound.Handle.RemoteAddress}";
        await node.Warnings.Next(line => line.StartsWith(expected, StringComparison.Ordinal));
    }

    public void Dispose()
    {
        _certificate.Dispose();
        _other.Dispose();
    }

    /// <summary>A server may accept a connection that its client refuses. No test reads it, so a shutdown must not wait for it.</summary>
    private static Task<BareTransport> Start(string settings, DotNettySslSetup? tls = null) =>
        BareTransport.Start(settings, tls, closeTimeout: "100 ms");

    /// <summary>The client's side of a handshake may complete before the server has validated its certificate.</summary>
    private static async Task AssertRefused(BareTransport client, BareTransport server)
    {
        try
        {
            await (await client.Connect(server.Address)).AssertClosed();
        }
        catch (InvalidAssociationException)
        {
        }
    }
}
