using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Regions;

namespace Akka.Smr.Aggregates;

/// <summary>
/// Starts regions of aggregates: <c>Smr.Get(system).StartAggregates("orders", Props.Create&lt;Order&gt;(), new OrderExtractor())</c>.
/// Thread-safe.
/// </summary>
public static class SmrAggregatesExtensions
{
    /// <summary>
    /// Starts a region on this node with the settings in <c>akka.smr.regions.NAME</c>, and returns its actor reference. Repeated calls
    /// return the same reference. On a cluster node without the region's <c>role</c>, the region runs as a proxy.
    /// <para>
    /// The reference accepts the same messages as a Cluster.Sharding region: a <see cref="ShardingEnvelope"/>, or any message from which
    /// the extractor reads an id. Either may contain an <see cref="SmrCommand"/>, an <see cref="SmrQuery"/> or an
    /// <see cref="SmrBoundedQuery"/>. It always replies, with the aggregate's reply or with a <see cref="Status.Failure"/> that holds one
    /// of the exceptions of a group's reference. The session of an <see cref="SmrCommand"/> belongs to one aggregate, so its sequence
    /// numbers start at 1 for each aggregate.
    /// </para>
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="aggregate">Creates the aggregate.</param>
    /// <param name="extractor">
    /// Extracts the aggregate id and the message. Its shard ids are ignored: ids hash to fixed slices. If null, only envelopes are
    /// accepted.
    /// </param>
    /// <param name="effects">The Props of <see cref="StateMachines.EffectHandlers"/>, or of an effect actor; null for none.</param>
    /// <returns>The region's actor reference on this node.</returns>
    /// <exception cref="ConfigurationException">The settings are invalid. The message names the key and the valid values.</exception>
    /// <exception cref="InvalidOperationException">The region already runs on this node with different settings, or as a proxy.</exception>
    public static IActorRef StartAggregates(
        this Smr smr, string region, Props aggregate, IMessageExtractor? extractor = null, Props? effects = null)
    {
        ArgumentNullException.ThrowIfNull(smr);
        return smr.StartAggregates(RegionSettings.Create(region, smr.System.Settings.Config), aggregate, extractor, effects);
    }

    /// <summary>Starts a region on this node with settings created in code, and returns its actor reference.</summary>
    /// <inheritdoc cref="StartAggregates(Smr, string, Props, IMessageExtractor, Props)" />
    public static IActorRef StartAggregates(
        this Smr smr, RegionSettings settings, Props aggregate, IMessageExtractor? extractor = null, Props? effects = null)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(aggregate);
        var actors = ShardActors.Of(aggregate, effects, RegionNodeResolver.WithAwakeLimit(smr.System, settings));
        return RegionExtension.Of(smr.System).Start(settings, actors, extractor);
    }

    /// <summary>
    /// Starts a proxy for a region on a node that hosts none of its aggregates, with the settings in <c>akka.smr.regions.NAME</c>. If the
    /// region already runs on this node, returns its reference.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="extractor">Extracts the aggregate id and the message. If null, only envelopes are accepted.</param>
    /// <returns>The region's actor reference on this node.</returns>
    public static IActorRef StartAggregatesProxy(this Smr smr, string region, IMessageExtractor? extractor = null)
    {
        ArgumentNullException.ThrowIfNull(smr);
        return smr.StartAggregatesProxy(RegionSettings.Create(region, smr.System.Settings.Config), extractor);
    }

    /// <summary>Starts a proxy for a region with settings created in code.</summary>
    /// <inheritdoc cref="StartAggregatesProxy(Smr, string, IMessageExtractor)" />
    public static IActorRef StartAggregatesProxy(this Smr smr, RegionSettings settings, IMessageExtractor? extractor = null)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentNullException.ThrowIfNull(settings);
        return RegionExtension.Of(smr.System).Start(settings, actors: null, extractor);
    }

    /// <summary>Returns the operator's client for a region that was started on this node.</summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The region's name.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static RegionClient Region(this Smr smr, string region)
    {
        ArgumentNullException.ThrowIfNull(smr);
        return new RegionClient(smr, region);
    }

    /// <summary>
    /// Retires a region that is removed from the application, or that was removed already. The other regions that were started on this node
    /// forget that they have shared transactions or calls with it, so their backups, resumes, recoveries and purges no longer need it.
    /// The call is idempotent, and deletes no data. It is rejected while a transaction with that region is open. A later transaction or
    /// call undoes it.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The name of the region to retire, or of a replicated actor that has called aggregates.</param>
    /// <param name="acceptOpenTransactions">
    /// True to end the open transactions without that region: locks that wait for its decision are released, and commits are completed in
    /// the other regions only. <b>Those transactions may stay partly applied.</b> A warning names each of them.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait, not the commands.</param>
    /// <returns>The regions that were changed; empty if no region of this node shares transactions or calls with it.</returns>
    public static Task<SmrResult<IReadOnlyList<string>>> RetireRegion(
        this Smr smr, string region, bool acceptOpenTransactions = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(region);
        return new Regions.Transactions.RegionRetirement(smr.System, region, acceptOpenTransactions, cancellationToken).Run();
    }
}
