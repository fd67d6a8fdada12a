using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Coordination.Leases;

/// <summary>The timeouts of one lease.</summary>
/// <param name="TimeToLive">The time that the group waits for the owner's next keep-alive.</param>
/// <param name="TimeToStop">The time for which the lease remains taken after that.</param>
/// <param name="Acquire">The timeout for acquiring the lease.</param>
/// <param name="Release">The time to wait for the confirmation of a release. The release itself continues in the background.</param>
internal sealed record LeaseTimes(TimeSpan TimeToLive, TimeSpan TimeToStop, TimeSpan Acquire, TimeSpan Release)
{
    private const string Resolver = "akka.cluster.split-brain-resolver";

    private static readonly TimeSpan MinTimeToLive = TimeSpan.FromSeconds(1);

    // A stopping shard blocks a thread until its lease is released.
    private static readonly TimeSpan MaxReleaseWait = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Reads and validates the lease's configuration section. Throws a <see cref="ConfigurationException"/> that names the invalid key.
    /// </summary>
    /// <param name="settings">The lease settings.</param>
    /// <param name="config">The actor system's configuration, for the settings of the split brain resolver.</param>
    /// <param name="system">The actor system's name.</param>
    public static LeaseTimes Create(LeaseSettings settings, Config config, string system)
    {
        var heartbeatTimeout = settings.TimeoutSettings.HeartbeatTimeout;
        var stop = new SettingsReader(settings.LeaseConfig.WithFallback(SmrLease.DefaultConfiguration.GetConfig(SmrLease.ConfigPath)),
            SmrLease.ConfigPath).Time("time-to-stop");
        var acquire = settings.TimeoutSettings.OperationTimeout;
        if (heartbeatTimeout < 2 * MinTimeToLive)
            throw new ConfigurationException($"{SmrLease.ConfigPath}.heartbeat-timeout = {heartbeatTimeout}: it must be at least 2 s.");
        if (stop > heartbeatTimeout / 2)
            throw new ConfigurationException(
                $"{SmrLease.ConfigPath}.time-to-stop = {stop}: it must be at most half of heartbeat-timeout, which is {heartbeatTimeout}.");
        if (acquire <= TimeSpan.Zero)
            throw new ConfigurationException($"{SmrLease.ConfigPath}.lease-operation-timeout = {acquire}: it must be greater than zero.");

        if (StableAfter(settings.LeaseName, config, system) is { } stable)
        {
            // The resolver decides once the cluster has been unchanged for stable-after. The lease of an owner that crashed earlier must
            // have expired by then. The resolver also needs its answer before it downs all nodes, which it does three quarters of
            // stable-after later, including the delay for minorities.
            heartbeatTimeout = Min(heartbeatTimeout, Max(stable, 2 * MinTimeToLive));
            stop = Min(stop, heartbeatTimeout / 4);
            acquire = Min(acquire, stable * 2 / 5);
        }

        return new LeaseTimes(heartbeatTimeout - stop, stop, acquire, Min(acquire, MaxReleaseWait));
    }

    /// <summary>Returns the split brain resolver's <c>stable-after</c> if this is the resolver's lease; otherwise null.</summary>
    private static TimeSpan? StableAfter(string lease, Config config, string system)
    {
        if (config.GetString($"{Resolver}.active-strategy", "") != "lease-majority")
            return null;
        var name = config.GetString($"{Resolver}.lease-majority.lease-name", "").Trim();
        if (lease != (name.Length > 0 ? name : $"{system}-akka-sbr"))
            return null;
        return config.GetTimeSpan($"{Resolver}.stable-after", TimeSpan.FromSeconds(20), allowInfinite: false);
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
