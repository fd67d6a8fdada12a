using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Smr.TestSupport.Certificates;

/// <summary>A certificate authority and the certificates that it issues, as PEM files in a temporary folder.</summary>
public sealed class TestCertificateAuthority : IDisposable
{
    private const string ForServers = "1.3.6.1.5.5.7.3.1";
    private const string ForClients = "1.3.6.1.5.5.7.3.2";

    private readonly string _folder = Directory.CreateTempSubdirectory("smr-papers-").FullName;
    private readonly X509Certificate2 _authority;

    public TestCertificateAuthority(int days = 30)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=an authority", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        _authority = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(days));
        File.WriteAllText(Authority, _authority.ExportCertificatePem());
        Write("server", ForServers);
        Write("client", ForClients);
    }

    public string Authority => PathOf("authority.pem");

    public string PathOf(string file) => Path.Combine(_folder, file);

    /// <summary>Returns a file's path, quoted for HOCON.</summary>
    public string Quoted(string file) => $"\"{PathOf(file).Replace("\\", "\\\\", StringComparison.Ordinal)}\"";

    /// <summary>Returns the client certificate with its private key.</summary>
    public X509Certificate2 Client()
    {
        using var read = X509Certificate2.CreateFromPemFile(PathOf("client.pem"), PathOf("client.key"));
        return X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), null);
    }

    /// <summary>Returns a folder like that of a Kubernetes secret, with a certificate for both ends of a connection.</summary>
    public string WriteNodeFolder()
    {
        var folder = Directory.CreateDirectory(PathOf("node")).FullName;
        Write("node", ForServers, ForClients);
        foreach (var (source, target) in new[] { ("node.pem", "tls.crt"), ("node.key", "tls.key"), ("authority.pem", "ca.crt") })
            File.Copy(PathOf(source), Path.Combine(folder, target));
        return folder;
    }

    public void Dispose()
    {
        _authority.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private void Write(string name, params string[] purposes)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_authority, true, false));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. purposes.Select(static id => new Oid(id))], false));
        using var certificate = request.Create(_authority, _authority.NotBefore, _authority.NotAfter, RandomNumberGenerator.GetBytes(8));
        File.WriteAllText(PathOf($"{name}.pem"), certificate.ExportCertificatePem());
        File.WriteAllText(PathOf($"{name}.key"), key.ExportPkcs8PrivateKeyPem());
    }
}
