using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Startup;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Hosting;

/// <summary>The options of a region of aggregates. A null option keeps the value from HOCON.</summary>
public sealed class AggregatesOptions : AggregatesProxyOptions
{
    /// <summary>
    /// The folder in which the embedded journal and snapshot store keep this node's data. It is created if missing. It must be on a
    /// persistent disk and used by this node only. Null uses the journal named by <c>akka.persistence.journal.plugin</c>.
    /// </summary>
    public string? DataFolder { get; set; }

    /// <summary>
    /// This node's member name in all groups. It must never change, even if the address does. Null uses the name that the member list gives
    /// to the node's address.
    /// </summary>
    public string? NodeName { get; set; }

    /// <summary>
    /// This node's failure domain in this region, such as a rack, a room or a data centre. Null uses <c>akka.smr.zone</c>, or else the
    /// node's first cluster role that starts with <c>zone-</c>.
    /// </summary>
    public string? Zone { get; set; }

    /// <summary>The zone over whose nodes the shards' leaders are spread while it is healthy. Use the same value on all nodes.</summary>
    public string? LeaderZone { get; set; }

    /// <summary>
    /// The number of shards of a new region, 1 to 1024. The default, also for zero, is the number of initial nodes, divided by
    /// <see cref="Replicas"/> and rounded up.
    /// </summary>
    public int? Shards { get; set; }

    /// <summary>The number of members of each shard, 1 to 7. The default is 3.</summary>
    public int? Replicas { get; set; }

    /// <summary>
    /// The place where the shards keep their aggregates. The default is memory. A region moves to disk when all its nodes have that option,
    /// and cannot switch back.
    /// </summary>
    public AggregateStorage? State { get; set; }

    /// <summary>
    /// The time for which the replaced states of aggregates are kept in memory, so that any number of them can be read at one stamp. The
    /// default is zero, which turns those reads off. Use the same value on all nodes.
    /// </summary>
    public TimeSpan? PastStates { get; set; }

    /// <summary>The estimated memory that past states may take on this node. The default is 128 MiB.</summary>
    public long? MaxPastStateBytes { get; set; }

    /// <summary>
    /// The backup file from which the region is bootstrapped if the storage of its nodes is empty. It is ignored once the region exists.
    /// </summary>
    public string? RestoreFrom { get; set; }

    /// <summary>The time to restore from the archive that <see cref="RestoreFrom"/> names: <c>restore-at</c>.</summary>
    public DateTimeOffset? RestoreAtTime { get; set; }

    /// <summary>True if a restore brings back the aggregates that were purged after its backup. The default is false.</summary>
    public bool? RestorePurged { get; set; }

    /// <summary>For tests: keeps all data in memory. The data is lost if a majority restarts at the same time.</summary>
    public bool InMemory { get; set; }

    internal HostedEffects Effects { get; } = new();

    /// <summary>
    /// Adds the handler of a type of effect. Each attempt gets its own scope of the service provider, which supplies the handler's
    /// constructor parameters. The handler need not be registered.
    /// </summary>
    /// <typeparam name="TEffect">The type of the effects, or a base type.</typeparam>
    /// <typeparam name="THandler">The handler.</typeparam>
    /// <param name="limits">Sets the limits of this type; null for those in the settings' section <c>effects</c>.</param>
    /// <returns>These options.</returns>
    public AggregatesOptions WithEffect<TEffect, THandler>(Action<EffectLimits>? limits = null)
        where THandler : class, IEffectHandler<TEffect>
    {
        Effects.Add<TEffect, THandler>(limits);
        return this;
    }

    /// <summary>
    /// Sets the actor that executes the effects without a handler. Each attempt gets its own actor, on the leader of the aggregate's shard,
    /// and its own scope of the service provider, which supplies the actor's constructor parameters.
    /// </summary>
    /// <typeparam name="TActor">An ordinary actor.</typeparam>
    /// <returns>These options.</returns>
    public AggregatesOptions WithEffects<TActor>()
        where TActor : ActorBase
    {
        Effects.SetActor<TActor>();
        return this;
    }

    internal override Config ToConfig(string region)
    {
        var config = base.ToConfig(region);
        if (NodeName is not null)
        {
            var node = new HoconSection("akka.smr");
            node.Add("node-name", NodeName);
            config = config.WithFallback(node.ToConfig());
        }

        if (DataFolder is null)
            return config;
        var journal = new HoconSection($"akka.persistence.smr.\"{region}\".journal");
        journal.Add("folder", DataFolder);
        var snapshots = new HoconSection($"akka.persistence.smr.\"{region}\".snapshot-store");
        snapshots.Add("folder", DataFolder);
        return config.WithFallback(journal.ToConfig()).WithFallback(snapshots.ToConfig());
    }

    private protected override void WriteTo(HoconSection section)
    {
        section.Add("restore-from", RestoreFrom);
        section.Add("restore-at", RestoreAtTime);
        section.Add("restore-purged", RestorePurged);
        section.Add("zone", Zone);
        section.Add("leader-zone", LeaderZone);
        section.Add("shards", Shards);
        section.Add("replicas", Replicas);
        section.Add("state", State?.ToString().ToLowerInvariant());
        section.Add("past-states", PastStates);
        section.Add("max-past-state-bytes", MaxPastStateBytes?.ToString(CultureInfo.InvariantCulture));
        if (InMemory || DataFolder is not null)
        {
            section.Add("group.journal-plugin-id", InMemory ? "akka.persistence.journal.inmem" : "akka.persistence.journal.log");
            section.Add(
                "group.snapshot-plugin-id", InMemory ? "akka.persistence.snapshot-store.inmem" : "akka.persistence.snapshot-store.files");
        }

        section.Add("group.allow-volatile-journal", InMemory ? true : null);
    }
}
