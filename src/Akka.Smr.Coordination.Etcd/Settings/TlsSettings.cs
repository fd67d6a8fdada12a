using Akka.Smr.Model.Settings;

namespace Akka.Smr.Coordination.Etcd.Settings;

/// <summary>Files, by their names. Empty ones are not there.</summary>
internal sealed record TlsSettings(string Certificate, string Key, string Password, string ClientAuthorities)
{
    public bool IsOn => Certificate.Length > 0;

    public bool AsksClients => ClientAuthorities.Length > 0;

    public static TlsSettings Read(SettingsReader section) =>
        new(section.FilePath("certificate"), section.FilePath("key"), section.Text("password"), section.FilePath("client-authorities"));

    /// <summary>What is there without a certificate would look as if it protected something.</summary>
    public void Check(ValidationErrors complaints)
    {
        complaints.Require(IsOn || Key.Length == 0, "tls.key", Key, "it belongs to a certificate, and tls.certificate is empty");
        complaints.Require(IsOn || !AsksClients, "tls.client-authorities", ClientAuthorities, "clients show certificates only under TLS, and tls.certificate is empty");
    }
}
