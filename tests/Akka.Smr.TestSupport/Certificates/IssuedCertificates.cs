using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Smr.TestSupport.Certificates;

/// <summary>A root, an intermediate authority and a certificate for clients and servers, each with its key, and an empty folder.</summary>
public sealed class IssuedCertificates : IDisposable
{
    public IssuedCertificates()
    {
        Root = Issue(issuer: null, isAuthority: true);
        Intermediate = Issue(Root, isAuthority: true);
        Leaf = Issue(Intermediate, isAuthority: false);
    }

    public X509Certificate2 Root { get; }

    public X509Certificate2 Intermediate { get; }

    public X509Certificate2 Leaf { get; }

    public string Folder { get; } = Directory.CreateTempSubdirectory("smr-chain-").FullName.Replace('\\', '/');

    /// <summary>Writes the leaf with its key and the intermediate authority to a PKCS #12 file, and returns the path.</summary>
    public string WritePkcs12(string password)
    {
        using var withoutKey = X509CertificateLoader.LoadCertificate(Intermediate.RawData);
        X509Certificate2Collection chain = [Leaf, withoutKey];
        File.WriteAllBytes($"{Folder}/node.pfx", chain.Export(X509ContentType.Pkcs12, password)!);
        return $"{Folder}/node.pfx";
    }

    /// <summary>Writes the files of a Kubernetes secret: tls.crt with the intermediate authority, tls.key and ca.crt.</summary>
    public void WritePem()
    {
        using var key = Leaf.GetECDsaPrivateKey()!;
        File.WriteAllLines($"{Folder}/tls.crt", [Leaf.ExportCertificatePem(), Intermediate.ExportCertificatePem()]);
        File.WriteAllText($"{Folder}/tls.key", key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText($"{Folder}/ca.crt", Root.ExportCertificatePem());
    }

    /// <summary>Returns the root in PEM format, issued again with the same key and another lifetime.</summary>
    public string RootValidFor(int hours)
    {
        using var key = Root.GetECDsaPrivateKey()!;
        var request = new CertificateRequest(Root.SubjectName, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var root = request.CreateSelfSigned(Root.NotBefore, DateTimeOffset.UtcNow.AddHours(hours));
        return root.ExportCertificatePem();
    }

    public void Dispose()
    {
        Leaf.Dispose();
        Intermediate.Dispose();
        Root.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private static X509Certificate2 Issue(X509Certificate2? issuer, bool isAuthority)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={Guid.NewGuid():N}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, critical: true));
        if (issuer is null)
            return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));

        // Akka warns of a certificate without a key that is not older than the leaf, even if it is an authority.
        using var issued = request.Create(issuer, issuer.NotBefore.AddMinutes(1), issuer.NotAfter, RandomNumberGenerator.GetBytes(8));
        return issued.CopyWithPrivateKey(key);
    }
}
