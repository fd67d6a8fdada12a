using System.Diagnostics.Metrics;
using System.Net.Security;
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
            "The time until the certificate or one of its intermediate authorities expires");
        return meter;
    }

    /// <summary>Returns the earliest expiry of a certificate and the issuers that are sent with it.</summary>
    public static DateTimeOffset Of(X509Certificate2 certificate, SslStreamCertificateContext? chain) =>
        (chain?.IntermediateCertificates.AsEnumerable() ?? []).Append(certificate).Min(static one => new DateTimeOffset(one.NotAfter));

    private static double Remaining(Func<DateTimeOffset> expiry)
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
