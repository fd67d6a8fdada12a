using System.Security.Cryptography.X509Certificates;

namespace Akka.Shared;

/// <summary>Compares the certificate authorities of two ports.</summary>
internal static class Authorities
{
    /// <summary>Returns true if one of the issuers is trusted, or is signed by a trusted authority.</summary>
    /// <remarks>It compares keys, because a renewed authority is another certificate with the same key.</remarks>
    public static bool Overlap(X509Certificate2Collection issuers, X509Certificate2Collection trusted) => issuers.Any(issuer =>
        trusted.Any(other => other.GetPublicKeyString() == issuer.GetPublicKeyString()) || LeadsTo(trusted, issuer, issuers));

    /// <summary>Returns true if a certificate has a chain to one of the roots, whether or not it has expired.</summary>
    public static bool LeadsTo(X509Certificate2Collection roots, X509Certificate2 certificate, X509Certificate2Collection intermediates)
    {
        using var chain = new X509Chain { ChainPolicy = CertificateExpiry.OfflinePolicy() };
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        chain.ChainPolicy.CustomTrustStore.AddRange(roots);
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        return chain.Build(certificate);
    }
}
