using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>
/// Checks the current code of an aggregate against the backup of a region from production, before it is deployed. It decodes the state of
/// every aggregate, passivated or not, replays the log after the snapshot, and compares the results with the recorded ones.
/// </summary>
/// <example>
/// <code>
/// ShardReplayCheck.OfRegion&lt;Order&gt;("backups/orders.backup");
/// </code>
/// </example>
public static class ShardReplayCheck
{
    private static readonly Config Quiet = ConfigurationFactory.ParseString(
        "akka { actor.provider = local, loglevel = ERROR, stdout-loglevel = ERROR }");

    /// <summary>Replays every shard in the backup of a region with the current code, and returns the totals.</summary>
    /// <typeparam name="TAggregate">The aggregate's class, with a parameterless constructor.</typeparam>
    /// <param name="backup">The path of the region's backup.</param>
    /// <param name="config">The configuration of any serializers that are bound to the aggregate's messages or state.</param>
    /// <inheritdoc cref="Of{TAggregate}" path="/exception" />
    public static ReplayReport OfRegion<TAggregate>(string backup, Config? config = null)
        where TAggregate : AggregateBase =>
        OfRegion(Props.Create<TAggregate>(), backup, config);

    /// <summary>Replays every shard in the backup of a region with an aggregate whose constructor needs arguments.</summary>
    /// <inheritdoc cref="OfRegion{TAggregate}" />
    public static ReplayReport OfRegion(Props aggregate, string backup, Config? config = null)
    {
        ArgumentNullException.ThrowIfNull(aggregate);
        ArgumentException.ThrowIfNullOrEmpty(backup);
        var info = SmrBackups.Describe(backup);
        return info.Region is { } region
            ? OfRegionIn(aggregate, backup, region, config)
            : throw new InvalidDataException(info.IsOfCluster
                ? "The file is the backup of a cluster. Name one of its regions with ShardReplayCheck.OfRegionIn."
                : "The file is the backup of a single group. Check it with ShardReplayCheck.Of.");
    }

    /// <summary>Replays every shard of one region in a backup that holds several, such as that of a cluster.</summary>
    /// <typeparam name="TAggregate">The aggregate's class, with a parameterless constructor.</typeparam>
    /// <param name="backup">The path of the backup.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="config">The configuration of any serializers that are bound to the aggregate's messages or state.</param>
    /// <inheritdoc cref="Of{TAggregate}" path="/exception" />
    public static ReplayReport OfRegionIn<TAggregate>(string backup, string region, Config? config = null)
        where TAggregate : AggregateBase =>
        OfRegionIn(Props.Create<TAggregate>(), backup, region, config);

    /// <summary>Replays one region in a backup that holds several, with an aggregate whose constructor needs arguments.</summary>
    /// <inheritdoc cref="OfRegionIn{TAggregate}" />
    public static ReplayReport OfRegionIn(Props aggregate, string backup, string region, Config? config = null)
    {
        ArgumentNullException.ThrowIfNull(aggregate);
        ArgumentException.ThrowIfNullOrEmpty(backup);
        ArgumentException.ThrowIfNullOrEmpty(region);
        var plan = PackedPlan.Read(BackupApi.PlanIn(backup, region));
        using var system = StartSystem(config);
        var total = new ReplayReport(0, 0, 0);
        foreach (var shard in plan.Groups)
        {
            try
            {
                var options = new ShardOptions { Region = region, Number = shard.Number, InitialShards = plan.InitialShards };
                var (compared, uncompared, decoded) = Replay(system, aggregate, backup, options, $"{region}.{shard.Number}");
                total = new(total.ComparedEntries + compared, total.UncomparedEntries + uncompared, total.DecodedStates + decoded);
            }
            catch (ReplayException failure) when (!failure.HasNothingToCheck)
            {
                throw new ReplayException($"Shard {shard.Number}: {failure.Message}", failure.Index, failure);
            }
            catch (ReplayException)
            {
                // An unused shard has nothing to check. The region as a whole must have something.
            }
        }

        return total.ComparedEntries + total.DecodedStates > 0
            ? total
            : throw new ReplayException("Nothing was checked: no shard has an aggregate or a recorded result. Use a later backup.");
    }

    /// <summary>Replays the backup of a shard with the current code.</summary>
    /// <typeparam name="TAggregate">The aggregate's class, with a parameterless constructor.</typeparam>
    /// <param name="backup">The path of a backup of the shard or of its region.</param>
    /// <param name="shard">The shard's number, starting at 1.</param>
    /// <param name="initialShards">The number of shards that the region was created with.</param>
    /// <param name="config">The configuration of any serializers that are bound to the aggregate's messages or state.</param>
    /// <exception cref="ReplayException">An entry differs, a state cannot be decoded, or there was nothing to check.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a complete backup.</exception>
    public static ReplayReport Of<TAggregate>(string backup, int shard, int initialShards, Config? config = null)
        where TAggregate : AggregateBase =>
        Of(Props.Create<TAggregate>(), backup, shard, initialShards, config);

    /// <summary>Replays the backup of a shard with an aggregate whose constructor needs arguments.</summary>
    /// <inheritdoc cref="Of{TAggregate}" />
    public static ReplayReport Of(Props aggregate, string backup, int shard, int initialShards, Config? config = null)
    {
        ArgumentNullException.ThrowIfNull(aggregate);
        ArgumentException.ThrowIfNullOrEmpty(backup);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(shard);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(initialShards);
        var region = SmrBackups.Describe(backup).Region;
        using var system = StartSystem(config);
        var options = new ShardOptions { Region = region ?? "", Number = shard, InitialShards = initialShards };
        return Replay(system, aggregate, backup, options, $"{region}.{shard}");
    }

    private static ActorSystem StartSystem(Config? config)
    {
        var system = ActorSystem.Create("replay", Quiet.WithFallback(config ?? Config.Empty).WithFallback(BackupReplay.NodeSerializers));
        AggregateSerializer.Bind(system);
        return system;
    }

    private static ReplayReport Replay(ActorSystem system, Props aggregate, string backup, ShardOptions shard, string group)
    {
        var machine = ShardMachine.Props(aggregate, shard);
        var replay = system.ActorOf(BackupReplay.Props(machine, backup, static restored => ((ShardActor)restored).DecodeAll(), group));
        return BackupReplay.ReportIn(replay.Ask<object>("replay", Timeout.InfiniteTimeSpan).GetAwaiter().GetResult());
    }
}
