using System.Diagnostics.Metrics;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Shared;

/// <summary>Publishes the time for which the certificate that a listener presents is still valid.</summary>
internal static class CertificateExpiry
{
    public const string MeterName = "Akka.Certificates";

    /// <summary>Publishes a gauge until the result is disposed.</summary>
    /// <param name="listener">The value of the tag <c>listener</c>.</param>
    /// <param name="expiry">Returns the current expiry. If it throws, no certificate is usable, and the gauge is zero.</param>
    public static IDisposable Publish(string listener, Func<DateTimeOffset> expiry)
    {
        var meter = new Meter(MeterName);
        meter.CreateObservableGauge(
            "akka.certificate.remaining",
            () => new Measurement<double>(Remaining(expiry), new KeyValuePair<string, object?>("listener", listener)),
            "s",
            "The time until the certificate or one of its authorities expires");
        return meter;
    }

    /// <summary>Returns the time at which a certificate, an authority in its chain, or the last trusted root expires.</summary>
    /// <param name="certificate">The listener's certificate.</param>
    /// <param name="issuers">The certificates that are stored with it. The machine's stores are searched too.</param>
    /// <param name="trusted">The authorities of the listener's peers; empty if they are those of the machine.</param>
    public static DateTimeOffset Of(X509Certificate2 certificate, X509Certificate2Collection issuers, X509Certificate2Collection trusted)
    {
        using var chain = new X509Chain { ChainPolicy = OfflinePolicy() };
        chain.ChainPolicy.ExtraStore.AddRange(trusted);
        chain.ChainPolicy.ExtraStore.AddRange(issuers);

        // An untrusted, incomplete or expired chain has its elements too.
        _ = chain.Build(certificate);
        var roots = trusted.Where(IsRoot).ToList();
        var expiries = chain.ChainElements.Skip(1).Select(element => ExpiryOf(element.Certificate)).Append(certificate.NotAfter).ToList();
        foreach (var element in chain.ChainElements)
            element.Certificate.Dispose();
        return expiries.Append(roots.Max(static root => (DateTime?)root.NotAfter) ?? certificate.NotAfter).Min();

        // A root that was renewed with the same key extends the chain. A root with a new key does not.
        DateTime ExpiryOf(X509Certificate2 issuer) => roots
            .Where(root => root.Subject == issuer.Subject && root.GetPublicKeyString() == issuer.GetPublicKeyString())
            .DefaultIfEmpty(issuer).Max(static one => one.NotAfter);
    }

    public static bool IsRoot(X509Certificate2 certificate) => certificate.Subject == certificate.Issuer;

    /// <summary>Returns a policy with which a chain is built without network requests.</summary>
    public static X509ChainPolicy OfflinePolicy() =>
        new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };

    /// <summary>Returns the gauge's value in seconds.</summary>
    public static double Remaining(Func<DateTimeOffset> expiry)
    {
        try
        {
            return (expiry() - TimeProvider.System.GetUtcNow()).TotalSeconds;
        }
        catch (Exception unavailable) when (unavailable is not OutOfMemoryException)
        {
            return 0;
        }
    }
}
