using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Sockets.Settings;
using Akka.Shared;

namespace Akka.Remote.Sockets.Tls;

/// <summary>The authorities that the node trusts in place of those of the machine. Thread-safe.</summary>
internal sealed class TrustedAuthorities
{
    public const string Key = "sockets.trusted-authorities";

    private readonly Lock _reading = new();
    private readonly SettingsReader _tcp;
    private readonly string _path;
    private readonly ILoggingAdapter _log;
    private X509Certificate2Collection _certificates = [];
    private string? _text;
    private bool _hasWarned;

    private TrustedAuthorities(SettingsReader tcp, ILoggingAdapter log)
    {
        (_tcp, _path, _log) = (tcp, Path.GetFullPath(tcp.Text(Key)), log);
        Load();
    }

    /// <summary>Returns true if the key has a value. A list counts too, although its text is empty.</summary>
    public static bool AreSet(SettingsReader tcp) => tcp.Text(Key).Length > 0 || tcp.List(Key).Count > 0;

    /// <summary>Returns null if the key is empty. Throws a <see cref="ConfigurationException"/> if it cannot be used.</summary>
    public static TrustedAuthorities? Read(SettingsReader tcp, bool validatesPeers, ILoggingAdapter log) =>
        !AreSet(tcp) ? null
        : !validatesPeers ? throw tcp.Invalid(Key, "would have no effect. Turn enable-ssl on and suppress-validation off, or remove it.")
        : tcp.Text(Key).Length == 0 ? throw tcp.Invalid(Key, "is a list. Name one PEM file with all the authorities.")
        : new TrustedAuthorities(tcp, log);

    /// <summary>Returns the file's certificates, or the previous ones while it is unusable, as in the middle of a renewal.</summary>
    public X509Certificate2Collection Current()
    {
        lock (_reading)
        {
            try
            {
                Load();
                _hasWarned = false;
            }
            catch (ConfigurationException unusable)
            {
                if (!_hasWarned)
                    _log.Warning("The node keeps its previous authorities. {0}", unusable.Message);
                _hasWarned = true;
            }

            return _certificates;
        }
    }

    /// <summary>Returns the policy for one handshake.</summary>
    public X509ChainPolicy NewPolicy()
    {
        var policy = CertificateExpiry.OfflinePolicy();
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(Current());
        return policy;
    }

    private void Load()
    {
        try
        {
            // The file's time would miss a renewal in Kubernetes, which replaces only the target of a link.
            var text = File.ReadAllText(_path);
            if (text == _text)
                return;
            var read = new X509Certificate2Collection();
            read.ImportFromPem(text);
            if (!read.Any(CertificateExpiry.IsRoot))
                throw _tcp.Invalid(Key, "has no self-signed certificate in PEM format. Add the root authority to the file.");
            (_text, _certificates) = (text, read);
        }
        catch (Exception failure) when (failure is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw _tcp.Invalid(Key, $"cannot be loaded. Check that it is a readable PEM file. {failure.Message}", failure);
        }
    }
}
