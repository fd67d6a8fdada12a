using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport.DotNetty;
using Akka.Shared;

namespace Akka.Remote.Sockets.Tls;

/// <summary>The rules for a peer's certificate on both transports.</summary>
internal static class PeerValidation
{
    // RFC 6962, section 3.3. Public authorities must publish their certificates in transparency logs, and embed the receipts.
    private const string TransparencyReceipts = "1.3.6.1.4.1.11129.2.4.2";

    /// <summary>Returns true if a certificate's authority alone decides whether its owner is a peer.</summary>
    public static bool AdmitsByAuthority(DotNettySslSetup setup) =>
        setup is { RequireMutualAuthentication: true, SuppressValidation: false, CustomValidator: null };

    /// <summary>Returns Akka.Remote's own rules, which accept every authority that the handshake trusts.</summary>
    public static CertificateValidationCallback OfAkka(bool suppressesValidation, bool checksHost) =>
        (suppressesValidation, checksHost) switch
        {
            (true, false) => static (_, _, _, _, _) => true,
            (true, true) => CertificateValidation.ValidateHostname(),
            (false, false) => CertificateValidation.ValidateChain(),
            (false, true) => CertificateValidation.Combine(CertificateValidation.ValidateChain(), CertificateValidation.ValidateHostname()),
        };

    /// <summary>Returns Akka.Remote's rules, narrowed to the peers whose root authority is also that of the node's certificate.</summary>
    public static CertificateValidationCallback OfOwnAuthority(Func<X509Certificate2> current, IssuerFiles? issuers, bool checksHost) =>
        CertificateValidation.Combine(OfAkka(suppressesValidation: false, checksHost), (_, chain, peer, _, log) =>
        {
            // A chain that Akka's rules have accepted ends with a root.
            X509Certificate2Collection ofPeer = [.. chain!.ChainElements.Select(static element => element.Certificate)];
            var own = current();
            if (!IsPublic(own) && Authorities.LeadsTo([ofPeer[^1]], own, [.. ofPeer, .. issuers?.StoredWith(own) ?? []]))
                return true;
            log.Warning(
                "The peer {0} is refused. Its root authority, {1}, is not a private authority of this node's certificate. If the nodes "
                + "have several roots, name them in sockets.trusted-authorities, or with DotNetty pass a validator in a DotNettySslSetup.",
                peer,
                ofPeer[^1].Subject);
            return false;
        });

    /// <summary>Throws if the node would admit every customer of a public authority.</summary>
    /// <param name="own">The node's certificate.</param>
    /// <param name="issuers">The files with its intermediate authorities.</param>
    /// <param name="authorities">The roots of the peers; null for the root of the node's certificate.</param>
    public static void RefusePublicAuthority(X509Certificate2 own, IssuerFiles? issuers, TrustedAuthorities? authorities)
    {
        if (IsPublic(own) && (authorities is null || Authorities.LeadsTo(authorities.Current(), own, issuers?.StoredWith(own) ?? [])))
        {
            throw new ConfigurationException(
                $"The TLS certificate {own.Subject} is from the public authority {own.Issuer}, so any of its customers could connect as a "
                + "peer. Issue the nodes' certificates from an authority of your own, or pass a validator in a DotNettySslSetup.");
        }
    }

    private static bool IsPublic(X509Certificate2 certificate) => certificate.Extensions[TransparencyReceipts] is not null;
}
