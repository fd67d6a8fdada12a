using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Smr.Coordination.Etcd.Tests.Nodes;

/// <summary>Both ends of a connection with client certificates.</summary>
internal static class ClientCertificates
{
    public static string Settings(this TestCertificateAuthority authority) =>
        $"tls {{ certificate = {authority.Quoted("server.pem")}\n key = {authority.Quoted("server.key")}\n client-authorities = "
        + $"{authority.Quoted("authority.pem")} }}";

    public static SocketsHttpHandler Handler(this TestCertificateAuthority authority, X509Certificate2? certificate) => new()
    {
        UseProxy = false,
        SslOptions = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(authority.Authority) },
                RevocationMode = X509RevocationMode.NoCheck,
            },
            ClientCertificates = certificate is null ? null : [certificate],
        },
    };
}
