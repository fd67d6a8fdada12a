using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Remote.Sockets.Tests.Support;

/// <summary>A self-signed certificate for 127.0.0.1, as the only file in a temporary folder.</summary>
internal sealed class Certificate : IDisposable
{
    public const string Password = "correct horse";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-sockets-");

    public Certificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=akka.test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var created = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        System.IO.File.WriteAllBytes(File, created.Export(X509ContentType.Pfx, Password));
        Value = X509CertificateLoader.LoadPkcs12FromFile(File, Password);
    }

    public X509Certificate2 Value { get; }

    public string Folder => _folder.FullName.Replace('\\', '/');

    public string File => $"{Folder}/node.pfx";

    /// <summary>The transport settings for mutual TLS with this certificate, without validation.</summary>
    public string Settings => $$"""

        enable-ssl = true
        ssl { suppress-validation = true, certificate { path = "{{File}}", password = "{{Password}}" } }

        """;

    /// <summary>Returns a setup that presents this certificate and accepts only the given ones.</summary>
    public DotNettySslSetup Trusting(params Certificate[] peers) =>
        new(Value, false, true, CertificateValidation.PinnedCertificate([.. peers.Select(peer => peer.Value.Thumbprint)]));

    public void Dispose()
    {
        Value.Dispose();
        _folder.Delete(recursive: true);
    }
}
