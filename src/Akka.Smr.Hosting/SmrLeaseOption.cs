using Akka.Actor.Setup;
using Akka.Hosting;
using Akka.Hosting.Coordination;
using Akka.Smr.Coordination;
using Akka.Smr.Coordination.Leases;
using Akka.Smr.Hosting.Defaults;
using Akka.Smr.Hosting.Startup;

namespace Akka.Smr.Hosting;

/// <summary>
/// Akka's lease, kept by a replicated group of the cluster's own nodes. It goes wherever Akka.Hosting asks for a lease: into <c>LeaseMajorityOption</c>, and the
/// options of singletons and shards. What is null stays as HOCON has it, <c>akka.coordination.lease.smr</c>.
/// </summary>
public sealed class SmrLeaseOption : LeaseOptionBase
{
    /// <inheritdoc />
    public override string ConfigPath => SmrLease.ConfigPath;

    /// <inheritdoc />
    public override Type Class => typeof(SmrLease);

    /// <summary>
    /// The members of the group that keeps the leases, the same list on all nodes, 3 to 7: <c>"n1=akka.tcp://bank@10.0.0.1:4051"</c>. Other nodes of the cluster ask
    /// them. Null: <c>akka.smr.groups.coordination</c> says it.
    /// </summary>
    public string[]? Members { get; set; }

    /// <summary>The folder in which a member keeps what the group must not forget, on a disk that outlives the process. Null: the journal that HOCON names.</summary>
    public string? DataFolder { get; set; }

    /// <summary>For tests: everything is kept in memory.</summary>
    public bool InMemory { get; set; }

    /// <summary>How long a lease stays with an owner that is heard no more. 15 s.</summary>
    public TimeSpan? HeartbeatTimeout { get; set; }

    /// <summary>The part of it in which an owner that has lost the lease can stop what the lease guards. 3 s.</summary>
    public TimeSpan? TimeToStop { get; set; }

    /// <summary>How long an owner tries to have a lease before it says that nobody knows. 8 s.</summary>
    public TimeSpan? LeaseOperationTimeout { get; set; }

    /// <inheritdoc />
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var lease = new HoconSection(ConfigPath);
        lease.Add("heartbeat-timeout", HeartbeatTimeout);
        lease.Add("time-to-stop", TimeToStop);
        lease.Add("lease-operation-timeout", LeaseOperationTimeout);
        builder.AddHocon(lease.ToConfig(), HoconAddMode.Prepend);
        builder.AddHocon(
            new ReplicatedActorOptions { Members = Members, DataFolder = DataFolder, InMemory = InMemory }.ToConfig(SmrLeaseExtensions.Group), HoconAddMode.Prepend);
        builder.AddHocon(SmrLease.DefaultConfiguration, HoconAddMode.Append);

        if (DataFolder is not null)
            builder.WithExtension<LeaseStorage>();

        // A member serves the others, whether it ever wants a lease itself or not.
        builder.WithExtension<CoordinationProvider>();
        FallbackConfig.AddTo(builder);
    }
}
