using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Routing;

namespace Akka.Smr.Aggregates;

/// <summary>
/// Starts regions of aggregates: <c>Smr.Get(system).StartAggregates("orders", Props.Create&lt;Order&gt;(), new OrderExtractor())</c>. Any thread may call.
/// </summary>
public static class SmrAggregatesExtensions
{
    /// <summary>
    /// Starts a region on this node, with the settings of <c>akka.smr.regions.NAME</c>, and returns its ref. Started again it returns the same one. On a
    /// cluster node without the region's <c>role</c> it is a proxy.
    /// <para>
    /// The ref takes what a region of Cluster.Sharding takes: a <see cref="ShardingEnvelope"/>, or whatever the extractor reads an id from; inside of
    /// either may stand an <see cref="SmrCommand"/>, an <see cref="SmrQuery"/> or an <see cref="SmrBoundedQuery"/>. It answers always: with the
    /// aggregate's reply, or with a <see cref="Status.Failure"/> that has one of the exceptions of a group's ref. The session of an
    /// <see cref="SmrCommand"/> belongs to one aggregate: its numbers begin at 1 for each.
    /// </para>
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="aggregate">Makes an aggregate.</param>
    /// <param name="extractor">
    /// Says which aggregate a message is for, and what it is told. Its shards don't count: ids hash to slices that are the same for ever. Null: only envelopes are taken.
    /// </param>
    /// <param name="effects">Makes the ordinary actor that does outside what aggregates ask for; null for none.</param>
    /// <returns>The region's ref on this node.</returns>
    /// <exception cref="ConfigurationException">The settings make no sense; the message names the key and says what would be right.</exception>
    /// <exception cref="InvalidOperationException">The region runs here already with other settings, or as a proxy.</exception>
    public static IActorRef StartAggregates(this Smr smr, string region, Props aggregate, IMessageExtractor? extractor = null, Props? effects = null)
    {
        ArgumentNullException.ThrowIfNull(smr);
        return smr.StartAggregates(RegionSettings.Create(region, smr.System.Settings.Config), aggregate, extractor, effects);
    }

    /// <summary>As the other one, with settings made by code.</summary>
    /// <inheritdoc cref="StartAggregates(Smr, string, Props, IMessageExtractor, Props)" />
    public static IActorRef StartAggregates(this Smr smr, RegionSettings settings, Props aggregate, IMessageExtractor? extractor = null, Props? effects = null)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(aggregate);
        return RegionExtension.Of(smr.System).Start(settings, ShardActors.Of(aggregate, effects, settings), extractor);
    }

    /// <summary>
    /// Makes a region's ref on a node that has none of its aggregates, with the settings of <c>akka.smr.regions.NAME</c>. On a node where the region runs
    /// it returns that ref.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="extractor">Says which aggregate a message is for, and what it is told. Null: only envelopes are taken.</param>
    /// <returns>The region's ref on this node.</returns>
    public static IActorRef StartAggregatesProxy(this Smr smr, string region, IMessageExtractor? extractor = null)
    {
        ArgumentNullException.ThrowIfNull(smr);
        return smr.StartAggregatesProxy(RegionSettings.Create(region, smr.System.Settings.Config), extractor);
    }

    /// <summary>As the other one, with settings made by code.</summary>
    /// <inheritdoc cref="StartAggregatesProxy(Smr, string, IMessageExtractor)" />
    public static IActorRef StartAggregatesProxy(this Smr smr, RegionSettings settings, IMessageExtractor? extractor = null)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentNullException.ThrowIfNull(settings);
        return RegionExtension.Of(smr.System).Start(settings, actors: null, extractor);
    }

    /// <summary>What an operator does with a region that was started on this node.</summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The region's name.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static RegionClient Region(this Smr smr, string region)
    {
        ArgumentNullException.ThrowIfNull(smr);
        return new RegionClient(smr.Client(RegionGroups.NameOf(region, 0)));
    }
}
