using System.Net.Security;
using System.Reflection;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Sockets.IO;
using Akka.Remote.Transport.DotNetty;
using Akka.Shared;

namespace Akka.Remote.Sockets.Tls;

/// <summary>Runs TLS handshakes with the node's current certificate, and with <see cref="PeerValidation"/> for the peer's.</summary>
internal sealed class TlsAuthenticator : IDisposable
{
    private static readonly TimeSpan RenewalCheckInterval = TimeSpan.FromMinutes(1);

    private readonly DotNettySslSetup _setup;
    private readonly Func<ILoggingAdapter, X509Certificate2> _pick;
    private readonly IssuerFiles? _issuers;
    private readonly TrustedAuthorities? _authorities;
    private readonly CertificateValidationCallback _validate;
    private readonly ILoggingAdapter _log;
    private readonly ILoggingAdapter _pickLog;
    private readonly Timer _renewalCheck;
    private readonly IDisposable _expiryGauge;

    private TlsAuthenticator(DotNettySslSetup setup, IssuerFiles? issuers, TrustedAuthorities? authorities, ILoggingAdapter log)
    {
        (_setup, _issuers, _authorities, _pick, _log) = (setup, issuers, authorities, PickerOf(setup, log), log);
        _pickLog = issuers is null ? log : new AuthorityWarningFilter(log, issuers);
        _validate = authorities is null && PeerValidation.AdmitsByAuthority(setup)
            ? PeerValidation.OfOwnAuthority(CurrentCertificate, issuers, setup.ValidateCertificateHostname)
            : setup.CustomValidator ?? PeerValidation.OfAkka(setup.SuppressValidation, setup.ValidateCertificateHostname);
        if (authorities is not null && setup.CustomValidator is not null)
            _validate = CertificateValidation.Combine(CertificateValidation.ValidateChain(), _validate);

        // A folder or store is read only after it is asked. Without the timer, a node that rarely connects would miss a renewal.
        _renewalCheck = new Timer(_ => CheckForRenewal(), null, RenewalCheckInterval, RenewalCheckInterval);
        _expiryGauge = CertificateExpiry.Publish("remoting", Expiry);
    }

    /// <summary>Waits for the first certificate. Throws a <see cref="ConfigurationException"/> if there is no usable one.</summary>
    public static async Task<TlsAuthenticator> Start(
        DotNettySslSetup setup, IssuerFiles? issuers, TrustedAuthorities? authorities, ILoggingAdapter log)
    {
        var certificate = await FirstCertificate(setup).ConfigureAwait(false)
            ?? throw new ConfigurationException("The DotNettySslSetup has no certificate. Pass one with a private key.");
        try
        {
            using var key = (AsymmetricAlgorithm?)certificate.GetRSAPrivateKey() ?? certificate.GetECDsaPrivateKey()
                ?? throw new ConfigurationException(
                    $"The TLS certificate {certificate.Subject} has no RSA or ECDSA private key. Export it with its key.");
        }
        catch (CryptographicException failure)
        {
            throw new ConfigurationException(
                $"Cannot open the private key of the TLS certificate {certificate.Subject}. Give the process access to it.", failure);
        }

        // A single file is read only now, because a renewal may replace it with another chain.
        _ = issuers?.ChainOf(certificate);
        if (PeerValidation.AdmitsByAuthority(setup))
            PeerValidation.RefusePublicAuthority(certificate, issuers, authorities);
        return new TlsAuthenticator(setup, issuers, authorities, log);
    }

    // Resumption is off so that every connection presents the current certificate. Renegotiation is off because it would block writers.
    public Task AuthenticateAsClient(SslStream stream, Address server)
    {
        var certificate = _setup.RequireMutualAuthentication ? CurrentCertificate() : null;
        var withIssuers = certificate is null ? null : _issuers?.ChainOf(certificate);
        return stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = server.Host!.Trim('[', ']'),
            ClientCertificateContext = withIssuers,
            LocalCertificateSelectionCallback = certificate is null || withIssuers is not null ? null : (_, _, _, _, _) => certificate,
            RemoteCertificateValidationCallback = (_, presented, chain, errors) => IsValid(presented, chain, server.ToString(), errors),
            CertificateChainPolicy = _authorities?.NewPolicy(),
            AllowRenegotiation = false,
            AllowTlsResume = false,
        });
    }

    public Task AuthenticateAsServer(SslStream stream, string client, Action<X509Certificate?> refused)
    {
        var certificate = CurrentCertificate();
        var withIssuers = _issuers?.ChainOf(certificate);
        return stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = withIssuers,
            ServerCertificate = withIssuers is null ? certificate : null,
            ClientCertificateRequired = _setup.RequireMutualAuthentication,
            RemoteCertificateValidationCallback = _setup.RequireMutualAuthentication ? Admits : null,
            CertificateChainPolicy = _authorities?.NewPolicy(),
            AllowRenegotiation = false,
            AllowTlsResume = false,
        });

        bool Admits(object sender, X509Certificate? presented, X509Chain? chain, SslPolicyErrors errors)
        {
            var isValid = IsValid(presented, chain, client, errors);
            if (!isValid)
                refused(presented);
            return isValid;
        }
    }

    public void Dispose()
    {
        _renewalCheck.Dispose();
        _expiryGauge.Dispose();
    }

    /// <summary>
    /// A folder or store is read in the background, and throws until that is done. Akka has no public way to wait for it, and only the
    /// message distinguishes that exception from a failure. So every exception is retried briefly, and that one for longer.
    /// </summary>
    private static async Task<X509Certificate2?> FirstCertificate(DotNettySslSetup setup)
    {
        var (brief, longer) = (DueTime.After(TimeSpan.FromSeconds(1)), DueTime.After(TimeSpan.FromSeconds(30)));
        while (true)
        {
            try
            {
                return setup.Certificate;
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                if ((failure.Message.Contains("has not finished", StringComparison.Ordinal) ? longer : brief).HasPassed)
                    throw new ConfigurationException(failure.Message, failure);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20)).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Returns the method with which DotNetty gets the certificate. It logs each renewal, and why a file or a certificate is unusable. The
    /// public property logs nothing, and Akka has no other way to learn that.
    /// </summary>
    private static Func<ILoggingAdapter, X509Certificate2> PickerOf(DotNettySslSetup setup, ILoggingAdapter log)
    {
        const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        var settings = typeof(DotNettySslSetup).GetProperty("Settings", Any)?.GetValue(setup);
        var method = settings?.GetType().GetMethod("GetCertificate", Any, [typeof(ILoggingAdapter)]);
        if (method?.ReturnType == typeof(X509Certificate2))
            return method.CreateDelegate<Func<ILoggingAdapter, X509Certificate2>>(settings);
        log.Warning("With this version of Akka.Remote, an unusable renewed TLS certificate is not reported. Upgrade Akka.Remote.Sockets.");
        return _ => setup.Certificate;
    }

    /// <summary>A peer without a certificate is refused even if validation is suppressed.</summary>
    private bool IsValid(X509Certificate? presented, X509Chain? chain, string peer, SslPolicyErrors errors)
    {
        if (presented is not null)
            return _validate(presented as X509Certificate2 ?? new X509Certificate2(presented), chain, peer, errors, _log);
        _log.Warning("The peer {0} presented no TLS certificate. Set require-mutual-authentication to the same value on all nodes.", peer);
        return false;
    }

    private X509Certificate2 CurrentCertificate() => _pick(_pickLog);

    private DateTimeOffset Expiry()
    {
        var certificate = CurrentCertificate();
        return CertificateExpiry.Of(certificate, _issuers?.StoredWith(certificate) ?? [], _authorities?.Current() ?? []);
    }

    private void CheckForRenewal()
    {
        _issuers?.ForgetMissingIssuer();
        try
        {
            if (CurrentCertificate() is var certificate && certificate.NotAfter < DateTime.Now)
                _log.Error("The TLS certificate {0} has expired. Peers that validate it refuse new connections.", certificate.Thumbprint);
        }
        catch (Exception failure)
        {
            _log.Error("No TLS certificate is available, so new connections fail. {0}", failure.Message);
        }
    }
}
