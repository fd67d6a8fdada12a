using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;

namespace Akka.Smr.Coordination.Leases;

/// <summary>
/// An Akka lease that is stored in a replicated group on the cluster's own nodes. Use it for the split brain resolver's
/// <c>lease-majority</c> and for <c>use-lease</c> of singletons and shards. Akka creates it when <c>lease-implementation =
/// "akka.coordination.lease.smr"</c> is configured.
/// </summary>
public sealed class SmrLease : Lease
{
    /// <summary>
    /// The path of this lease's configuration section, and the value for <c>lease-implementation</c> and <c>use-lease</c>.
    /// </summary>
    public const string ConfigPath = "akka.coordination.lease.smr";

    private readonly LeaseHolder _holder;

    /// <summary>
    /// Called by Akka's <see cref="LeaseProvider"/>. Returns immediately, even during start-up, and checks in the background that the group
    /// is reachable.
    /// </summary>
    /// <param name="settings">The lease's configuration section, name and owner.</param>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">A setting is invalid. The message names the key.</exception>
    public SmrLease(LeaseSettings settings, ExtendedActorSystem system)
        : base(settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(system);
        var times = LeaseTimes.Create(settings, system.Settings.Config, system.Name);
        var leases = LeaseRegistry.Get(system);
        _holder = new LeaseHolder(settings.LeaseName, settings.OwnerName, times, leases.Store, leases.Clock);
        leases.Add(this, times);
    }

    /// <summary>
    /// The defaults of the <see cref="ConfigPath"/> section. Add them as a fallback to your configuration, unless you use Akka.Hosting,
    /// which does so.
    /// </summary>
    public static Config DefaultConfiguration { get; } = ConfigurationFactory.FromResource<SmrLease>("Akka.Smr.Coordination.lease.conf");

    /// <summary>
    /// The fencing token, which is greater than that of every earlier owner; null unless the lease is certainly held. Storage that rejects
    /// tokens lower than the highest it has seen is safe from an owner that was paused, has been replaced, and does not know it yet.
    /// </summary>
    public long? FencingToken => _holder.Token;

    /// <summary>Returns the lease of the singleton or shard that is, or contains, the given actor. Returns null if there is none.</summary>
    /// <param name="context">The actor's context.</param>
    public static SmrLease? Guarding(IActorContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return LeaseRegistry.Get(context.System).Guarding(context.Self.Path);
    }

    /// <inheritdoc cref="Acquire(Action{Exception})" />
    public override Task<bool> Acquire() => _holder.Acquire(lost: null);

    /// <summary>
    /// Acquires the lease, retrying during leader elections. Returns true once a majority of the group has durably stored the claim, and
    /// false only if another owner holds the lease.
    /// </summary>
    /// <param name="leaseLostCallback">
    /// Invoked once if the lease is lost. While this process is running, that happens <c>time-to-stop</c> before another owner can acquire
    /// it. Only the most recently passed callback is used.
    /// </param>
    /// <exception cref="LeaseTimeoutException">
    /// The outcome is still unknown after <c>lease-operation-timeout</c>. The message gives the cause.
    /// </exception>
    /// <exception cref="LeaseException">This node cannot acquire the lease in its current state or configuration.</exception>
    public override Task<bool> Acquire(Action<Exception> leaseLostCallback) => _holder.Acquire(leaseLostCallback);

    /// <summary>Releases the lease. After this call the lease is no longer held, whatever the outcome.</summary>
    /// <exception cref="LeaseException">
    /// The group did not confirm the release. Other owners can acquire the lease after <c>heartbeat-timeout</c> at the latest.
    /// </exception>
    public override Task<bool> Release() => _holder.Release();

    /// <summary>True only if this owner certainly holds the lease now.</summary>
    public override bool CheckLease() => _holder.IsHeld;
}
