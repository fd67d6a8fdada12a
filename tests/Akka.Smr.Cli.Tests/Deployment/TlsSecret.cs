using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>Creates the files of a cert-manager secret, with an intermediate authority.</summary>
internal static class TlsSecret
{
    public static Dictionary<string, string> For(params string[] hosts) => WithRenewal(hosts).First;

    /// <summary>Returns a secret, and its renewal by the same authority.</summary>
    public static (Dictionary<string, string> First, Dictionary<string, string> Renewed) WithRenewal(params string[] hosts)
    {
        var (from, to) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(90));
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = AuthorityRequest("CN=root", rootKey).CreateSelfSigned(from, to);
        using var issued = AuthorityRequest("CN=authority", authorityKey).Create(root, from, to, [2]);
        using var authority = issued.CopyWithPrivateKey(authorityKey);

        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
                names.AddIpAddress(address);
            else
                names.AddDnsName(host);
        }

        return (Issue(1), Issue(3));

        Dictionary<string, string> Issue(byte serial)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var request = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256);
            request.CertificateExtensions.Add(names.Build());
            using var certificate = request.Create(authority, from, to, [serial]);
            return new()
            {
                ["ca.crt"] = root.ExportCertificatePem(),
                ["tls.crt"] = $"{certificate.ExportCertificatePem()}\n{authority.ExportCertificatePem()}",
                ["tls.key"] = key.ExportPkcs8PrivateKeyPem(),
            };
        }
    }

    private static CertificateRequest AuthorityRequest(string name, ECDsa key) => new(name, key, HashAlgorithmName.SHA256)
    {
        CertificateExtensions = { X509BasicConstraintsExtension.CreateForCertificateAuthority() },
    };
}
