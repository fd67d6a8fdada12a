using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination.Services;

/// <summary>Options for the registration of a service instance.</summary>
public sealed record ServiceOptions
{
    /// <summary>
    /// The maximum time between health reports. An instance that misses it is marked critical until it reports again. If null, the last
    /// reported health stays valid.
    /// </summary>
    public TimeSpan? ReportWithin { get; init; }

    /// <summary>
    /// Session options that determine how soon the instance of an unresponsive node is removed; null for the configured defaults.
    /// </summary>
    public SessionOptions? Session { get; init; }
}
