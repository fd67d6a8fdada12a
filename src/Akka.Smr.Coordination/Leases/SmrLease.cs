using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;

namespace Akka.Smr.Coordination.Leases;

/// <summary>
/// Akka's lease, kept by a replicated group of the cluster's own nodes: for <c>lease-majority</c> of the split brain resolver, and <c>use-lease</c> of
/// singletons and shards. Akka makes it where <c>lease-implementation = "akka.coordination.lease.smr"</c> stands.
/// </summary>
public sealed class SmrLease : Lease
{
    /// <summary>The section that names this class: what <c>lease-implementation</c> and <c>use-lease</c> say.</summary>
    public const string ConfigPath = "akka.coordination.lease.smr";

    private readonly LeaseHolder _holding;

    /// <summary>Made by Akka's <see cref="LeaseProvider"/>. It returns at once, however early that is, and tries whether the group answers from then on.</summary>
    /// <param name="settings">What stands in the lease's section, and whose lease it is.</param>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">The section makes no sense; the message names the key.</exception>
    public SmrLease(LeaseSettings settings, ExtendedActorSystem system)
        : base(settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(system);
        var times = LeaseTimes.Create(settings, system.Settings.Config, system.Name);
        var leases = LeasesOfNode.Get(system);
        _holding = new LeaseHolder(settings.LeaseName, settings.OwnerName, times, leases.Door, TimeProvider.System);
        leases.Add(this, times);
    }

    /// <summary>Lay it under your own configuration, unless Akka.Hosting does: it says what <see cref="ConfigPath"/> is.</summary>
    public static Config DefaultConfiguration { get; } = ConfigurationFactory.FromResource<SmrLease>("Akka.Smr.Coordination.lease.conf");

    /// <summary>
    /// Greater than that of every owner before; null unless the lease is certainly held. A storage that refuses whoever comes with a smaller one than it has seen
    /// is safe from an owner that was stopped for so long that another has taken its place, and does not know it yet.
    /// </summary>
    public long? FencingToken => _holding.Token;

    /// <summary>The lease under which an actor runs: that of the singleton or of the shard that it is, or is in. Null if there is none.</summary>
    /// <param name="context">The actor's.</param>
    public static SmrLease? Guarding(IActorContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return LeasesOfNode.Get(context.System).Guarding(context.Self.Path);
    }

    /// <inheritdoc cref="Acquire(Action{Exception})" />
    public override Task<bool> Acquire() => _holding.Acquire(lost: null);

    /// <summary>
    /// True once a majority of the group has it on disk that this owner has the lease, and false only if another has it. It tries on through elections.
    /// </summary>
    /// <param name="leaseLostCallback">
    /// Told once if the lease is lost, which is <c>time-to-stop</c> before anybody else can have it, while this process runs. The last one given counts.
    /// </param>
    /// <exception cref="LeaseTimeoutException">Nobody knows, and <c>lease-operation-timeout</c> is over. The message says what was in the way.</exception>
    /// <exception cref="LeaseException">It can't be had on this node, as things are.</exception>
    public override Task<bool> Acquire(Action<Exception> leaseLostCallback) => _holding.Acquire(leaseLostCallback);

    /// <summary>Gives the lease back. It is not held from this moment on, whatever comes of it.</summary>
    /// <exception cref="LeaseException">The group has not heard of it: others can have the lease after <c>heartbeat-timeout</c> at the latest.</exception>
    public override Task<bool> Release() => _holding.Release();

    /// <summary>True only if this owner certainly holds the lease now.</summary>
    public override bool CheckLease() => _holding.IsHeld;
}
