using System.Security.Cryptography.X509Certificates;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

/// <summary>Tests client authentication by token and by certificate.</summary>
public sealed class AccessTests : IDisposable
{
    private readonly TestCertificateAuthority _certificates = new();

    [Fact]
    public async Task Configured_users_require_a_valid_token()
    {
        await using var node = new EtcdNode("users { shop = secret }");
        var store = new KV.KVClient(node.Channel);
        Assert.Equal("etcdserver: user name is empty", (await Refused(store)).Detail);
        Assert.Equal("etcdserver: invalid auth token", (await Refused(store, "made-up")).Detail);

        var given = await new Auth.AuthClient(node.Channel).AuthenticateAsync(
            new AuthenticateRequest { Name = "shop", Password = "secret" });
        Assert.Equal(0, (await store.RangeAsync(AnyKey(), new Metadata { { "token", given.Token } })).Count);
        Assert.Equal(0, (await store.RangeAsync(AnyKey(), new Metadata { { "authorization", given.Token } })).Count);
        Assert.Equal(0, (await store.RangeAsync(AnyKey(), new Metadata { { "authorization", $"Bearer {given.Token}" } })).Count);

        using var watch = new Watch.WatchClient(node.Channel).Watch();
        Assert.Equal(
            StatusCode.InvalidArgument,
            (await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(CancellationToken.None))).StatusCode);
    }

    [Fact]
    public async Task Authenticate_reports_that_authentication_is_disabled_when_there_are_no_users()
    {
        await using var node = new EtcdNode();
        var asking = async () =>
            await new Auth.AuthClient(node.Channel).AuthenticateAsync(new AuthenticateRequest { Name = "shop", Password = "secret" });
        Assert.Equal("etcdserver: authentication is not enabled", (await Assert.ThrowsAsync<RpcException>(asking)).Status.Detail);
    }

    [Fact]
    public async Task Only_client_certificates_of_the_configured_CA_are_accepted()
    {
        await using var node = new EtcdNode(_certificates.Settings());
        Assert.Equal("https", node.Server.Address.Scheme);
        using var certificate = _certificates.Client();
        using (var known = Connect(node, certificate))
            Assert.Equal(0, (await new KV.KVClient(known).RangeAsync(AnyKey())).Count);

        using (var unknown = Connect(node, null))
            await Refused(new KV.KVClient(unknown));
        using var others = new TestCertificateAuthority();
        using var foreign = others.Client();
        using (var untrusted = Connect(node, foreign))
            await Refused(new KV.KVClient(untrusted));
    }

    [EtcdFact]
    public async Task Etcdctl_authenticates_with_a_certificate_and_a_password()
    {
        await using var node = new EtcdNode($"users {{ shop = secret }}\n{_certificates.Settings()}");
        string[] tlsOptions =
        [
            "--cacert", _certificates.Authority, "--cert", _certificates.PathOf("client.pem"), "--key", _certificates.PathOf("client.key")
        ];
        Assert.Equal("OK\n[0]\n", await Etcdctl.Run(node.Server.Address, [.. tlsOptions, "--user", "shop:secret", "put", "a", "1"]));
        var refused = await Etcdctl.Run(node.Server.Address, [.. tlsOptions, "--user", "shop:wrong", "put", "a", "2"]);
        Assert.Contains("etcdserver: authentication failed, invalid user ID or password", refused, StringComparison.Ordinal);
        Assert.Equal("1", (await node.Coordination.Keys.Get("a"))!.Text);
    }

    public void Dispose() => _certificates.Dispose();

    private static async Task<Status> Refused(KV.KVClient store, string? token = null) =>
        (await Assert.ThrowsAsync<RpcException>(
            async () => await store.RangeAsync(AnyKey(), token is null ? [] : new Metadata { { "token", token } }))).Status;

    private static RangeRequest AnyKey() => new() { Key = ByteString.CopyFromUtf8("a") };

    private GrpcChannel Connect(EtcdNode node, X509Certificate2? certificate) =>
        GrpcChannel.ForAddress(node.Server.Address, new() { DisposeHttpClient = true, HttpHandler = _certificates.Handler(certificate) });
}
