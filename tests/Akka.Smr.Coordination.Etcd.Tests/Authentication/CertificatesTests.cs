using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Akka.Shared.Listeners;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

/// <summary>Tests the renewal of the server's certificates, and their chains.</summary>
public sealed class CertificatesTests : IDisposable
{
    private readonly IssuedCertificates _first = new();
    private readonly IssuedCertificates _renewed = new();

    [Fact]
    public void Secret_volume_whose_data_link_is_replaced_is_reloaded()
    {
        // Creating a link needs a privilege there.
        if (OperatingSystem.IsWindows())
            return;
        _first.WritePem();
        _renewed.WritePem();
        var volume = Directory.CreateDirectory($"{_first.Folder}/volume").FullName;
        Directory.CreateSymbolicLink($"{volume}/..data", _first.Folder);
        foreach (var file in new[] { "tls.crt", "tls.key", "ca.crt" })
            File.CreateSymbolicLink($"{volume}/{file}", $"..data/{file}");
        var certificates = InFolder(volume);
        var before = certificates.Current();

        Directory.Delete($"{volume}/..data");
        Assert.Same(before, certificates.Current());
        Directory.CreateSymbolicLink($"{volume}/..data", _renewed.Folder);

        var after = certificates.Current();
        Assert.Equal(_renewed.Leaf.Thumbprint, after.ServerCertificateContext!.TargetCertificate.Thumbprint);
        Assert.True(Accepts(after, _renewed.Leaf, _renewed.Intermediate));
        Assert.False(Accepts(after, _first.Leaf, _first.Intermediate));
        Assert.Same(after, certificates.Current());
    }

    [Fact]
    public void Unusable_renewal_is_reported_once_for_each_cause_and_the_previous_certificate_stays_in_use()
    {
        _first.WritePem();
        _renewed.WritePem();
        var (certificates, warnings) = (InFolder(_first.Folder), new List<string>());
        certificates.Warn = warnings.Add;
        var before = certificates.Current();

        File.Copy($"{_renewed.Folder}/tls.crt", $"{_first.Folder}/tls.crt", overwrite: true);
        Assert.Equal([before, before], [certificates.Current(), certificates.Current()]);
        Assert.Contains("tls.certificate cannot be read", Assert.Single(warnings), StringComparison.Ordinal);

        File.Delete($"{_first.Folder}/tls.key");
        Assert.Same(before, certificates.Current());
        Assert.Contains("tls.key", warnings[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Server_sends_the_intermediate_authority_of_a_PKCS12_file()
    {
        var options = new Certificates(new TlsSettings(_first.WritePkcs12("secret"), "", "secret", "")).Current();

        Assert.Equal(_first.Intermediate.Thumbprint, Assert.Single(options.ServerCertificateContext!.IntermediateCertificates).Thumbprint);
    }

    [Fact]
    public void Authorities_that_a_client_sends_count_only_if_they_lead_to_a_configured_one()
    {
        _first.WritePem();
        var options = InFolder(_first.Folder).Current();

        Assert.True(Accepts(options, _first.Leaf, _first.Intermediate));
        Assert.False(Accepts(options, _renewed.Leaf, _renewed.Intermediate, _renewed.Root));
    }

    public void Dispose()
    {
        _first.Dispose();
        _renewed.Dispose();
    }

    private static Certificates InFolder(string path) => new(new TlsSettings($"{path}/tls.crt", $"{path}/tls.key", "", $"{path}/ca.crt"));

    private static bool Accepts(SslServerAuthenticationOptions options, X509Certificate2 client, params X509Certificate2[] issuers)
    {
        using var sent = new X509Chain();
        sent.ChainPolicy.ExtraStore.AddRange(issuers);
        return options.RemoteCertificateValidationCallback!(options, client, sent, SslPolicyErrors.RemoteCertificateChainErrors);
    }
}
