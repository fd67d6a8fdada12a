using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Smr.Cli.Http;

/// <summary>Reads the authorities that the tool trusts, and the certificate that it presents, from PEM files.</summary>
internal static class ClientTls
{
    /// <summary>Returns the options of a connection. Each file is null for the default. The prefix is that of their options.</summary>
    public static SslClientAuthenticationOptions Read(string? authorities, string? certificate, string? key, string prefix = "--") =>
        certificate is null && key is not null
            ? throw new CommandException(ExitCode.Usage, $"{prefix}key-file needs {prefix}cert-file.")
            : new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = authorities is null ? null : Load($"{prefix}ca-file", authorities, Trust),
                ClientCertificateContext =
                    certificate is null ? null : Load($"{prefix}cert-file", certificate, chain => Identity(certificate, key, chain)),
            };

    private static X509ChainPolicy Trust(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    private static SslStreamCertificateContext Identity(string certificate, string? key, X509Certificate2Collection chain)
    {
        // Windows does not accept an ephemeral key for TLS, so the certificate is imported again.
        using var read = X509Certificate2.CreateFromPemFile(certificate, key);
        var imported = X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), null);
        return SslStreamCertificateContext.Create(imported, chain, offline: true);
    }

    private static T Load<T>(string option, string path, Func<X509Certificate2Collection, T> use)
    {
        try
        {
            var certificates = new X509Certificate2Collection();
            certificates.ImportFromPemFile(path);
            return certificates.Count > 0 ? use(certificates) : throw new CryptographicException("It has no certificate.");
        }
        catch (Exception failure)
            when (failure is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandException(
                ExitCode.Usage, $"{option} {path} cannot be used: {failure.Message} Certificates and keys must be unencrypted PEM files.");
        }
    }
}
