using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Transport;

/// <summary>
/// Ties TLS to the roster's keys. A process creates a TLS key at each start, and signs it with its Ed25519 key inside a self-signed
/// certificate. There is no certificate to distribute, renew or revoke.
/// </summary>
internal static class PeerCertificates
{
    // The subject key identifier is an opaque string. Here it holds the Ed25519 key and its signature.
    private const string IdentifierOid = "2.5.29.14";
    private const int KeyBytes = 32;

    public static X509Certificate2 Create(SigningKey key, Signatures signatures)
    {
        using var tls = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={Guid.NewGuid():N}", tls, HashAlgorithmName.SHA256);
        byte[] proof = [.. key.PublicKey.Bytes.Span, .. key.Sign(signatures.OfTlsKey(request.PublicKey.ExportSubjectPublicKeyInfo()))];
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(proof, critical: false));
        using var created = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow.AddYears(100));

        // Windows cannot use an ephemeral key for TLS.
        return X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pkcs12), password: null);
    }

    /// <summary>Returns a policy under which a peer's certificate causes no downloads.</summary>
    public static X509ChainPolicy OfflinePolicy() => new()
    {
        DisableCertificateDownloads = true,
        RevocationMode = X509RevocationMode.NoCheck,
        TrustMode = X509ChainTrustMode.CustomRootTrust,
    };

    /// <summary>Returns the candidate that has signed the certificate's TLS key, or null.</summary>
    public static VerifyingKey? OwnerOf(X509Certificate? presented, IEnumerable<VerifyingKey> candidates, Signatures signatures)
    {
        try
        {
            if (presented is not X509Certificate2 certificate || certificate.Extensions[IdentifierOid] is not { } extension)
                return null;
            var proof = AsnDecoder.ReadOctetString(extension.RawData, AsnEncodingRules.DER, out _);
            var signed = signatures.OfTlsKey(certificate.PublicKey.ExportSubjectPublicKeyInfo());
            return candidates.FirstOrDefault(key =>
                proof.AsSpan().StartsWith(key.Bytes.Span) && key.Verify(signed, proof.AsSpan(KeyBytes)));
        }
        catch (Exception thrown) when (thrown is AsnContentException or CryptographicException)
        {
            return null;
        }
    }
}
