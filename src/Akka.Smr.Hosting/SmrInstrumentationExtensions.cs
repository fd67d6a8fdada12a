using Akka.Smr.Observability;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Akka.Smr.Hosting;

/// <summary>Adds the metrics and traces of replicated actors to OpenTelemetry.</summary>
public static class SmrInstrumentationExtensions
{
    // The socket transport and the etcd API publish it. This package references neither.
    private const string CertificatesMeter = "Akka.Certificates";

    /// <summary>
    /// Adds the meter <c>Akka.Smr</c>, which covers requests and their duration, journal writes, elections, snapshots and each replica's
    /// progress. All measurements are tagged with <c>smr.group</c> and <c>smr.node</c>. It also adds the meter
    /// <c>Akka.Certificates</c>, which reports the expiry of TLS certificates.
    /// </summary>
    /// <param name="builder">The builder, as in <c>AddOpenTelemetry().WithMetrics(metrics => metrics.AddSmrInstrumentation())</c>.</param>
    /// <returns>The same builder.</returns>
    public static MeterProviderBuilder AddSmrInstrumentation(this MeterProviderBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddMeter(SmrMetrics.MeterName, CertificatesMeter);
    }

    /// <summary>
    /// Adds the activity source <c>Akka.Smr</c>. Each request gets a span from arrival to reply, as a child of the caller's span. That span
    /// has a child for each replica that applies the command.
    /// </summary>
    /// <param name="builder">The builder, as in <c>AddOpenTelemetry().WithTracing(tracing => tracing.AddSmrInstrumentation())</c>.</param>
    /// <returns>The same builder.</returns>
    public static TracerProviderBuilder AddSmrInstrumentation(this TracerProviderBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddSource(SmrTracing.SourceName);
    }
}
