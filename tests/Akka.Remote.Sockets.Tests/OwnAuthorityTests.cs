using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Sockets.Tls;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Remote.Sockets.Tests;

/// <summary>Tests the peers of a node that names no authorities. Akka.Smr.Cluster.Tests has a machine that trusts two.</summary>
public sealed class OwnAuthorityTests : IDisposable
{
    private readonly IssuedCertificates _own = new();
    private readonly IssuedCertificates _other = new();

    [Fact]
    public void Trusted_peer_is_admitted_only_from_the_root_of_the_own_certificate()
    {
        _own.WritePem();
        using var fromRoot = Issue(_own.Root, isPublic: false);
        using var fromPublic = Issue(_own.Root, isPublic: true);
        var files = new IssuerFiles(_own.Folder, isFolder: true, password: null);

        Assert.True(Admits(_own.Leaf, null, _own.Leaf));
        Assert.True(Admits(_own.Leaf, files, fromRoot));
        Assert.True(Admits(fromRoot, null, _own.Leaf));
        Assert.False(Admits(_own.Leaf, files, _other.Leaf));
        Assert.False(Admits(fromPublic, null, _own.Leaf));
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("its root", true)]
    [InlineData("another root", false)]
    [InlineData("a validator", false)]
    public async Task Certificate_of_a_public_authority_fails_the_start_if_that_authority_admits_peers(string named, bool isRefused)
    {
        _own.WritePem();
        _other.WritePem();
        using var certificate = Issue(_own.Root, isPublic: true);
        var setup = new DotNettySslSetup(certificate, false, true, named == "a validator" ? CertificateValidation.ValidateChain() : null);
        var folder = named switch { "its root" => _own.Folder, "another root" => _other.Folder, _ => null };
        var settings = "enable-ssl = on\n" + (folder is null ? "" : $"sockets.trusted-authorities = \"{folder}/ca.crt\"");

        var failure = await Record.ExceptionAsync(async () => await (await BareTransport.Start(settings, setup)).DisposeAsync());

        Assert.Equal(isRefused, failure is not null);
        Assert.True(failure is null || failure.Message.Contains("public authority", StringComparison.Ordinal), $"{failure}");
    }

    [Fact]
    public async Task DotNetty_that_no_adapter_has_restricted_is_refused()
    {
        await using var node = new Node(Node.DotNetty, "enable-ssl = on", new DotNettySslSetup(_own.Leaf, false));

        Assert.Contains("check-address", Assert.Throws<ConfigurationException>(() => DotNettyTls.CheckPeers(node.System)).Message);
    }

    public void Dispose()
    {
        _own.Dispose();
        _other.Dispose();
    }

    private static X509Certificate2 Issue(X509Certificate2 issuer, bool isPublic)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256);
        if (isPublic)
            request.CertificateExtensions.Add(new X509Extension("1.3.6.1.4.1.11129.2.4.2", [4, 2, 0, 0], critical: false));
        using var issued = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, [1]);
        return issued.CopyWithPrivateKey(key);
    }

    /// <summary>Validates a peer as a machine does that trusts both roots.</summary>
    private bool Admits(X509Certificate2 own, IssuerFiles? files, X509Certificate2 peer)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.CustomTrustStore.AddRange(new[] { _own.Root, _other.Root });
        chain.ChainPolicy.ExtraStore.AddRange(new[] { _own.Intermediate, _other.Intermediate });
        Assert.True(chain.Build(peer));
        return PeerValidation.OfOwnAuthority(() => own, files, checksHost: false)(peer, chain, "", SslPolicyErrors.None, NoLogger.Instance);
    }
}
