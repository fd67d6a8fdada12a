using Akka.Configuration;
using Akka.Remote.Sockets;

namespace Akka.Smr.Transport.Addressing;

/// <summary>
/// The time for which a connection may be silent. While it stays open, TCP delivers all messages after a partition, but at ever longer
/// intervals between its attempts. Closing it loses messages, and reconnects sooner. The defaults choose that only for the socket
/// transport, which an application does not have unless it asks for it.
/// </summary>
internal static class HeartbeatPause
{
    public const string Key = "akka.remote.transport-failure-detector.acceptable-heartbeat-pause";
    public const string IntervalKey = "akka.remote.transport-failure-detector.heartbeat-interval";

    /// <summary>The default with the socket transport.</summary>
    public static readonly TimeSpan Short = TimeSpan.FromSeconds(10);

    /// <summary>With a longer pause, Akka.Remote keeps writing to a restarted node's old connection for too long.</summary>
    public static readonly TimeSpan MaxWithoutRestartCheck = TimeSpan.FromSeconds(30);

    // A merged configuration does not say where a value comes from, so defaults.conf spells Akka.NET's 120 s in a way of its own.
    private const string OfDefaults = "120000 ms";

    /// <summary>Returns true if the application uses the defaults, and has set no pause.</summary>
    public static bool IsLeftToDefaults(Config config) => config.GetString(Key) == OfDefaults;

    /// <summary>Returns true if <see cref="Short"/> applies instead of the configured value.</summary>
    public static bool IsShortened(Config config) => IsLeftToDefaults(config)
        && config.GetString("akka.remote.dot-netty.tcp.transport-class", "").Split(',')[0].Trim() == typeof(SocketTransport).FullName;

    /// <summary>Returns true if the configured value exceeds <see cref="MaxWithoutRestartCheck"/>.</summary>
    public static bool IsLong(Config config) => config.GetTimeSpan(Key, TimeSpan.Zero) > MaxWithoutRestartCheck;
}
