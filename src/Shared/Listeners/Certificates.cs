using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Extensibility;
using Akka.Smr.Observability;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Shared.Listeners;

/// <summary>
/// Loads the server certificate and the authorities for client certificates. Changed files are reloaded, so certificates can be renewed
/// without a restart.
/// </summary>
internal sealed class Certificates
{
    private const string ClientAuthenticationOid = "1.3.6.1.5.5.7.3.2";

    private readonly TlsSettings _settings;
    private readonly string _section;
    private readonly Lock _reading = new();
    private string? _fingerprint;
    private string? _problem;
    private SslServerAuthenticationOptions _options;
    private DateTimeOffset _expiry;

    /// <summary>Throws <see cref="ConfigurationException"/> if a file cannot be read.</summary>
    public Certificates(TlsSettings settings, string section = "tls")
    {
        (_settings, _section) = (settings, section);
        _fingerprint = Fingerprint();
        (_options, _expiry) = Read();
    }

    /// <summary>Receives a warning when changed files are unusable, once for each cause.</summary>
    public Action<string>? Warn { get; set; }

    /// <summary>Receives the description and the address of a client whose certificate is missing or not trusted.</summary>
    public Action<string, string>? Refused { get; set; }

    /// <summary>Throws <see cref="ConfigurationException"/> if the clients' certificates would also open the node's peer port.</summary>
    public void RefusePeerAuthority(ActorSystem system)
    {
        if (_settings.RequiresClientCertificate && PeerPort.Trusts(system, ReadAuthorities()))
        {
            throw new ConfigurationException(
                $"{_section}.client-authorities has an authority of the nodes, so each client could read and change all data through the "
                + "Akka.Remote port. Issue the clients' certificates from an authority of their own, or give the port users instead.");
        }
    }

    /// <summary>Makes a listener use these certificates.</summary>
    public void Secure(ListenOptions listener) => listener.UseHttps(new TlsHandshakeCallbackOptions
    {
        OnConnection = context => ValueTask.FromResult(For($"{(context.Connection.RemoteEndPoint as IPEndPoint)?.Address}")),
    });

    /// <summary>Returns the options for a connection from an address.</summary>
    public SslServerAuthenticationOptions For(string address)
    {
        var shared = Current();
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = shared.ServerCertificateContext,
            ClientCertificateRequired = shared.ClientCertificateRequired,
            RemoteCertificateValidationCallback = (sender, presented, chain, errors) =>
            {
                var isTrusted = shared.RemoteCertificateValidationCallback!(sender, presented, chain, errors);
                if (!isTrusted)
                    Refused?.Invoke(AuditTrail.CallerOf(presented), address);
                return isTrusted;
            },
        };
    }

    /// <summary>Publishes <see cref="Expiry"/> under a listener's name while the application runs.</summary>
    public void PublishExpiry(IServiceProvider application, string name)
    {
        var lifetime = application.GetRequiredService<IHostApplicationLifetime>();
        lifetime.ApplicationStarted.Register(() => lifetime.ApplicationStopping.Register(CertificateExpiry.Publish(name, Expiry).Dispose));
    }

    /// <summary>Returns the options that follow from the current files.</summary>
    public SslServerAuthenticationOptions Current()
    {
        lock (_reading)
        {
            try
            {
                if (Fingerprint() is var fingerprint && fingerprint != _fingerprint)
                    (_options, _expiry) = Read();
                (_fingerprint, _problem) = (fingerprint, null);
            }
            catch (ConfigurationException unusable)
            {
                // The files may be only partly updated, so the next connection reads them again.
                if (unusable.Message != _problem)
                    Warn?.Invoke($"The previous TLS certificates stay in use until you correct the changed files. {unusable.Message}");
                _problem = unusable.Message;
            }

            return _options;
        }
    }

    /// <summary>Returns the time at which the certificate, one of its issuers, or the last of the trusted roots expires.</summary>
    public DateTimeOffset Expiry()
    {
        Current();
        lock (_reading)
            return _expiry;
    }

    /// <summary>
    /// Returns the hashes of the files, or null if one cannot be read. Their times would miss a renewal: Kubernetes replaces only the
    /// target of a link, and a copy can keep an older time.
    /// </summary>
    private string? Fingerprint()
    {
        try
        {
            return string.Concat(
                new[] { _settings.Certificate, _settings.Key, _settings.ClientAuthorities }.Where(static file => file.Length > 0)
                    .Select(static file => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    private X509Certificate2Collection ReadAuthorities()
    {
        var authorities = new X509Certificate2Collection();
        if (_settings.RequiresClientCertificate)
            Load("client-authorities", () => authorities.ImportFromPemFile(_settings.ClientAuthorities));
        return authorities;
    }

    private (SslServerAuthenticationOptions Options, DateTimeOffset Expiry) Read()
    {
        var authorities = ReadAuthorities();
        var chain = new X509Certificate2Collection();
        X509Certificate2? own = null;
        Load("certificate", () => own = ReadServerCertificate(chain));
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(own!, chain, offline: true),
            ClientCertificateRequired = _settings.RequiresClientCertificate,
            RemoteCertificateValidationCallback = (_, presented, sent, _) =>
                !_settings.RequiresClientCertificate || IsIssuedByAuthority(presented, sent, authorities),
        };
        return (options, CertificateExpiry.Of(own!, chain, authorities));
    }

    private X509Certificate2 ReadServerCertificate(X509Certificate2Collection chain)
    {
        if (_settings.Key.Length == 0)
        {
            var withoutKeys = new Pkcs12LoaderLimits { IgnorePrivateKeys = true };
            chain.AddRange(
                X509CertificateLoader.LoadPkcs12CollectionFromFile(_settings.Certificate, _settings.Password, loaderLimits: withoutKeys));
            return X509CertificateLoader.LoadPkcs12FromFile(_settings.Certificate, _settings.Password);
        }

        chain.ImportFromPemFile(_settings.Certificate);
        using var read = _settings.Password.Length > 0
            ? X509Certificate2.CreateFromEncryptedPemFile(_settings.Certificate, _settings.Password, _settings.Key)
            : X509Certificate2.CreateFromPemFile(_settings.Certificate, _settings.Key);

        // Windows does not accept an ephemeral key for TLS, so the certificate is imported again.
        return X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), null);
    }

    private void Load(string key, Action read)
    {
        try
        {
            read();
        }
        catch (Exception unreadable)
            when (unreadable is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ConfigurationException($"{_section}.{key} cannot be read: {unreadable.Message}", unreadable);
        }
    }

    private static bool IsIssuedByAuthority(X509Certificate? presented, X509Chain? sent, X509Certificate2Collection authorities)
    {
        if (presented is not X509Certificate2 certificate)
            return false;
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities);

        // The intermediate authorities that the client has sent. They are not trusted by themselves.
        chain.ChainPolicy.ExtraStore.AddRange(sent?.ChainPolicy.ExtraStore ?? []);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientAuthenticationOid));
        return chain.Build(certificate);
    }
}
