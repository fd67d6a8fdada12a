using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.IO;
using Akka.Remote.Sockets.Settings;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Remote.Sockets.Tls;

/// <summary>Translates the <c>ssl</c> section into Akka.Remote's own TLS setup, with the same precedence of keys as DotNetty.</summary>
internal static class TlsSettings
{
    private const string Certificate = "ssl.certificate";

    private static readonly Dictionary<string, X509KeyStorageFlags> Flags = new(StringComparer.Ordinal)
    {
        ["default-key-set"] = X509KeyStorageFlags.DefaultKeySet,
        ["exportable"] = X509KeyStorageFlags.Exportable,
        ["machine-key-set"] = X509KeyStorageFlags.MachineKeySet,
        ["persist-key-set"] = X509KeyStorageFlags.PersistKeySet,
        ["user-key-set"] = X509KeyStorageFlags.UserKeySet,
        ["user-protected"] = X509KeyStorageFlags.UserProtected,
    };

    /// <summary>Returns the setup, and the files with the certificate's issuers unless it is from a store or from code.</summary>
    public static (DotNettySslSetup Setup, IssuerFiles? Issuers) Read(ActorSystem system, SettingsReader tcp)
    {
        if (system.Settings.Setup.Get<DotNettySslSetup>() is { HasValue: true } inCode)
            return (inCode.Value, null);

        var suppresses = Suppresses(tcp);
        var isMutual = IsMutual(tcp);
        var checksHost = tcp.Switch("ssl.validate-certificate-hostname");

        if (tcp.Text($"{Certificate}.common-name") is var name && !string.IsNullOrWhiteSpace(name))
            return (OfSource(TlsCertificateSource.FromStore(name, StoreNameOf(tcp), StoreLocationOf(tcp))), null);

        // DotNetty also accepts the misspelled key.
        if (tcp.Switch($"{Certificate}.use-thumbprint-over-file") || tcp.Switch($"{Certificate}.use-thumprint-over-file"))
            return (new DotNettySslSetup(FindByThumbprint(tcp, mustBeValid: !suppresses), suppresses, isMutual, checksHost), null);

        var path = tcp.Text($"{Certificate}.path");
        var password = tcp.Text($"{Certificate}.password") is { Length: > 0 } given ? given : null;
#pragma warning disable RS0030 // A path that cannot be read fails the start in Load.
        var isFolder = Directory.Exists(path);
#pragma warning restore RS0030
        var setup = isFolder
            ? OfSource(TlsCertificateSource.FromFolder(path, password, FlagsOf(tcp)))
            : new DotNettySslSetup(Load(tcp, path, password), suppresses, isMutual, checksHost);
        return (setup, new IssuerFiles(path, isFolder, password));

        DotNettySslSetup OfSource(TlsCertificateSource source) =>
            DotNettySslSetup.FromSource(source, suppresses, isMutual, checksHost, customValidator: null);
    }

    /// <summary>Returns <see cref="PeerValidation.AdmitsByAuthority"/> without loading the certificate.</summary>
    public static bool AdmitsByAuthority(ActorSystem system, SettingsReader tcp) =>
        system.Settings.Setup.Get<DotNettySslSetup>() is { HasValue: true } inCode
            ? PeerValidation.AdmitsByAuthority(inCode.Value)
            : IsMutual(tcp) && !Suppresses(tcp);

    private static bool Suppresses(SettingsReader tcp) => tcp.Switch("ssl.suppress-validation");

    private static bool IsMutual(SettingsReader tcp) => tcp.Switch("ssl.require-mutual-authentication", otherwise: true);

    private static X509Certificate2 Load(SettingsReader tcp, string path, string? password)
    {
        const string Key = $"{Certificate}.path";
#pragma warning disable RS0030 // A path that cannot be read fails the start too.
        if (!File.Exists(path))
#pragma warning restore RS0030
            throw tcp.Invalid(Key, "is neither a file nor a folder. With enable-ssl, name a PKCS #12 file or a folder of certificates.");
        try
        {
            // The limits are meant for untrusted files. They would refuse some files that DotNetty loads.
            return X509CertificateLoader.LoadPkcs12FromFile(path, password, FlagsOf(tcp), Pkcs12LoaderLimits.DangerousNoLimits);
        }
        catch (Exception failure) when (failure is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw tcp.Invalid(
                Key, $"cannot be loaded. Check that it is a readable PKCS #12 file, and check the password. {failure.Message}", failure);
        }
    }

    private static X509Certificate2 FindByThumbprint(SettingsReader tcp, bool mustBeValid)
    {
        const string Key = $"{Certificate}.thumbprint";
        var (name, location) = (StoreNameOf(tcp), StoreLocationOf(tcp));
        try
        {
            using var store = new X509Store(name, location, OpenFlags.ReadOnly);
            return store.Certificates.Find(X509FindType.FindByThumbprint, tcp.Text(Key), mustBeValid).FirstOrDefault() ?? throw tcp.Invalid(
                Key, $"matches no {(mustBeValid ? "valid " : "")}certificate in {location}/{name}. Check store-name and store-location.");
        }
        catch (CryptographicException failure)
        {
            throw tcp.Invalid(Key, $"cannot be looked up in {location}/{name}. {failure.Message}", failure);
        }
    }

    private static string StoreNameOf(SettingsReader tcp) =>
        tcp.Text($"{Certificate}.store-name") is var name && !string.IsNullOrWhiteSpace(name) ? name : "My";

    private static StoreLocation StoreLocationOf(SettingsReader tcp) =>
        tcp.Choice($"{Certificate}.store-location", "current-user", "local-machine") == "local-machine"
            ? StoreLocation.LocalMachine
            : StoreLocation.CurrentUser;

    private static X509KeyStorageFlags FlagsOf(SettingsReader tcp) => tcp.List($"{Certificate}.flags").Aggregate(
        X509KeyStorageFlags.DefaultKeySet,
        (flags, name) => Flags.TryGetValue(name, out var flag)
            ? flags | flag
            : throw tcp.Invalid($"{Certificate}.flags", $"has the unknown flag \"{name}\". Use {string.Join(", ", Flags.Keys)}."));
}
