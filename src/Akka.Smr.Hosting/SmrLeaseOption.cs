using Akka.Actor.Setup;
using Akka.Hosting;
using Akka.Hosting.Coordination;
using Akka.Smr.Coordination;
using Akka.Smr.Coordination.Leases;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Hosting.Startup;

namespace Akka.Smr.Hosting;

/// <summary>
/// Configures an Akka lease backed by a replicated group of the cluster's own nodes. Use it wherever Akka.Hosting accepts a lease: in
/// <c>LeaseMajorityOption</c> and in the options of singletons and shards. A null option keeps the value from
/// <c>akka.coordination.lease.smr</c>.
/// </summary>
public sealed class SmrLeaseOption : LeaseOptionBase
{
    /// <inheritdoc />
    public override string ConfigPath => SmrLease.ConfigPath;

    /// <inheritdoc />
    public override Type Class => typeof(SmrLease);

    /// <summary>
    /// The 3 to 7 members of the group that stores the leases: <c>"n1=akka.tcp://bank@10.0.0.1:4051"</c>. Use the same list on all nodes;
    /// the other cluster nodes send their requests to these. Null uses <c>akka.smr.groups.coordination</c>.
    /// </summary>
    public string[]? Members { get; set; }

    /// <summary>The folder in which a member stores the group's data, on a persistent disk. Null uses the journal named in HOCON.</summary>
    public string? DataFolder { get; set; }

    /// <inheritdoc cref="ReplicatedActorOptions.LeaderZone"/>
    public string? LeaderZone { get; set; }

    /// <summary>For tests: keeps all data in memory.</summary>
    public bool InMemory { get; set; }

    /// <summary>The time after its last heartbeat for which an owner keeps a lease. The default is 15 s.</summary>
    public TimeSpan? HeartbeatTimeout { get; set; }

    /// <summary>
    /// The part of <see cref="HeartbeatTimeout"/> that is reserved for an owner that has lost the lease to stop the guarded work. The
    /// default is 3 s.
    /// </summary>
    public TimeSpan? TimeToStop { get; set; }

    /// <summary>The time for which a lease operation is retried before it fails with an unknown outcome. The default is 8 s.</summary>
    public TimeSpan? LeaseOperationTimeout { get; set; }

    /// <summary>
    /// Enables the health checks <c>akka.smr.coordination.live</c> and <c>akka.smr.coordination.ready</c>; see
    /// <see cref="ReplicatedActorProxyOptions.HealthChecks"/>. The default is true.
    /// </summary>
    public bool HealthChecks { get; set; } = true;

    /// <inheritdoc />
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var lease = new HoconSection(ConfigPath);
        lease.Add("heartbeat-timeout", HeartbeatTimeout);
        lease.Add("time-to-stop", TimeToStop);
        lease.Add("lease-operation-timeout", LeaseOperationTimeout);
        builder.AddHocon(lease.ToConfig(), HoconAddMode.Prepend);
        builder.AddHocon(SmrLease.DefaultConfiguration, HoconAddMode.Append);
        if (DataFolder is not null)
            builder.HostedGroups().Preparations[CoordinationSettings.HostedAs] = LeaseStorage.Prepare;

        // A member serves the other nodes even if it never requests a lease itself.
        builder.WithExtension<CoordinationProvider>();
        var group = new ReplicatedActorOptions
        {
            Members = Members,
            DataFolder = DataFolder,
            LeaderZone = LeaderZone,
            InMemory = InMemory,
            HealthChecks = HealthChecks,
        };
        GroupRegistration.Configure(
            builder, SmrLeaseExtensions.Group, group, static system => Coordination.Coordination.Get(system).Settings.Group);
    }
}
