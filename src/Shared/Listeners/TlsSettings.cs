using Akka.Smr.Model.Settings;

namespace Akka.Shared.Listeners;

/// <summary>The TLS file paths and the key's password. An empty value means "not set".</summary>
internal sealed record TlsSettings(string Certificate, string Key, string Password, string ClientAuthorities)
{
    public bool IsOn => Certificate.Length > 0;

    public bool RequiresClientCertificate => ClientAuthorities.Length > 0;

    public static TlsSettings Read(SettingsReader section) =>
        new(section.FilePath("certificate"), section.FilePath("key"), section.Text("password"), section.FilePath("client-authorities"));

    /// <summary>Rejects TLS settings without a certificate, which would look like protection but have no effect.</summary>
    public void Check(ValidationErrors errors)
    {
        errors.Require(IsOn || Key.Length == 0, "tls.key", Key, "a key requires a certificate, but tls.certificate is empty");
        errors.Require(
            IsOn || !RequiresClientCertificate,
            "tls.client-authorities",
            ClientAuthorities,
            "client certificates require TLS, but tls.certificate is empty");
    }
}
