using System.Net.Security;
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
    private readonly Papers _papers = new();

    [Fact]
    public async Task Users_come_in_with_a_token()
    {
        await using var node = new EtcdNode("users { shop = secret }");
        var store = new KV.KVClient(node.Channel);
        Assert.Equal("etcdserver: user name is empty", (await Refused(store)).Detail);
        Assert.Equal("etcdserver: invalid auth token", (await Refused(store, "made-up")).Detail);

        var given = await new Auth.AuthClient(node.Channel).AuthenticateAsync(new AuthenticateRequest { Name = "shop", Password = "secret" });
        Assert.Equal(0, (await store.RangeAsync(AnyKey(), new Metadata { { "token", given.Token } })).Count);
        Assert.Equal(0, (await store.RangeAsync(AnyKey(), new Metadata { { "authorization", given.Token } })).Count);
        Assert.Equal(0, (await store.RangeAsync(AnyKey(), new Metadata { { "authorization", $"Bearer {given.Token}" } })).Count);

        using var watch = new Watch.WatchClient(node.Channel).Watch();
        Assert.Equal(StatusCode.InvalidArgument, (await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(CancellationToken.None))).StatusCode);
    }

    [Fact]
    public async Task Where_there_are_no_users_a_client_that_has_a_name_is_told_so()
    {
        await using var node = new EtcdNode();
        var asking = async () => await new Auth.AuthClient(node.Channel).AuthenticateAsync(new AuthenticateRequest { Name = "shop", Password = "secret" });
        Assert.Equal("etcdserver: authentication is not enabled", (await Assert.ThrowsAsync<RpcException>(asking)).Status.Detail);
    }

    [Fact]
    public async Task Clients_come_in_with_a_certificate_of_the_authority()
    {
        await using var node = new EtcdNode(Tls());
        Assert.Equal("https", node.Server.Address.Scheme);
        using var certificate = _papers.Client();
        using (var known = Connect(node, certificate))
            Assert.Equal(0, (await new KV.KVClient(known).RangeAsync(AnyKey())).Count);

        using (var unknown = Connect(node, null))
            await Refused(new KV.KVClient(unknown));
        using var others = new Papers();
        using var foreign = others.Client();
        using (var stranger = Connect(node, foreign))
            await Refused(new KV.KVClient(stranger));
    }

    [EtcdFact]
    public async Task Etcdctl_comes_in_with_both()
    {
        await using var node = new EtcdNode($"users {{ shop = secret }}\n{Tls()}");
        string[] papers = ["--cacert", _papers.Authority, "--cert", _papers.PathOf("client.pem"), "--key", _papers.PathOf("client.key")];
        Assert.Equal("OK\n[0]\n", await Etcdctl.Run(node.Server.Address, [.. papers, "--user", "shop:secret", "put", "a", "1"]));
        var refused = await Etcdctl.Run(node.Server.Address, [.. papers, "--user", "shop:wrong", "put", "a", "2"]);
        Assert.Contains("etcdserver: authentication failed, invalid user ID or password", refused, StringComparison.Ordinal);
        Assert.Equal("1", (await node.Coordination.Keys.Get("a"))!.Text);
    }

    public void Dispose() => _papers.Dispose();

    private static async Task<Status> Refused(KV.KVClient store, string? token = null) =>
        (await Assert.ThrowsAsync<RpcException>(async () => await store.RangeAsync(AnyKey(), token is null ? [] : new Metadata { { "token", token } }))).Status;

    private static RangeRequest AnyKey() => new() { Key = ByteString.CopyFromUtf8("a") };

    private GrpcChannel Connect(EtcdNode node, X509Certificate2? certificate) => GrpcChannel.ForAddress(node.Server.Address, new GrpcChannelOptions
    {
        DisposeHttpClient = true,
        HttpHandler = new SocketsHttpHandler
        {
            SslOptions = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = new X509ChainPolicy
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(_papers.Authority) },
                    RevocationMode = X509RevocationMode.NoCheck,
                },
                ClientCertificates = certificate is null ? null : [certificate],
            },
        },
    });

    private string Tls() => $"tls {{ certificate = {_papers.Quoted("server.pem")}\n key = {_papers.Quoted("server.key")}\n client-authorities = {_papers.Quoted("authority.pem")} }}";
}
