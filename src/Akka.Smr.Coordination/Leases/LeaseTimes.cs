using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Coordination.Leases;

/// <summary>How long things may take that concern one lease.</summary>
/// <param name="TimeToLive">How long the group waits for the owner's next sign of life.</param>
/// <param name="TimeToStop">How long the lease stays taken after that.</param>
/// <param name="Acquire">How long an owner tries to have it.</param>
/// <param name="Release">How long it waits for the word that it is given back. That goes on by itself.</param>
internal sealed record LeaseTimes(TimeSpan TimeToLive, TimeSpan TimeToStop, TimeSpan Acquire, TimeSpan Release)
{
    private const string Resolver = "akka.cluster.split-brain-resolver";

    private static readonly TimeSpan ShortestLife = TimeSpan.FromSeconds(1);

    // A shard that stops blocks a thread until its lease is given back.
    private static readonly TimeSpan LongestRelease = TimeSpan.FromSeconds(2);

    /// <summary>Judges what stands in the lease's section. Throws <see cref="ConfigurationException"/>, naming the key.</summary>
    /// <param name="settings">The lease's.</param>
    /// <param name="config">The actor system's, for the resolver's plans.</param>
    /// <param name="system">The actor system's name.</param>
    public static LeaseTimes Create(LeaseSettings settings, Config config, string system)
    {
        var heard = settings.TimeoutSettings.HeartbeatTimeout;
        var stop = new SettingsReader(settings.LeaseConfig.WithFallback(SmrLease.DefaultConfiguration.GetConfig(SmrLease.ConfigPath)), SmrLease.ConfigPath).Time("time-to-stop");
        var acquire = settings.TimeoutSettings.OperationTimeout;
        if (heard < 2 * ShortestLife)
            throw new ConfigurationException($"{SmrLease.ConfigPath}.heartbeat-timeout = {heard}: 2 s are the least.");
        if (stop > heard / 2)
            throw new ConfigurationException($"{SmrLease.ConfigPath}.time-to-stop = {stop}: half of heartbeat-timeout, {heard}, is the most.");
        if (acquire <= TimeSpan.Zero)
            throw new ConfigurationException($"{SmrLease.ConfigPath}.lease-operation-timeout = {acquire}: it must be more than nothing.");

        if (StableAfter(settings.LeaseName, config, system) is { } stable)
        {
            // The resolver decides when nothing has changed for so long. An owner that died before must be out of the way by then, and it must have its
            // answer before it downs everything, which it does three quarters of that time after it should have decided, a delay for minorities included.
            heard = Min(heard, Max(stable, 2 * ShortestLife));
            stop = Min(stop, heard / 4);
            acquire = Min(acquire, stable * 2 / 5);
        }

        return new LeaseTimes(heard - stop, stop, acquire, Min(acquire, LongestRelease));
    }

    /// <summary>When the split brain resolver decides, if this is its lease.</summary>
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
