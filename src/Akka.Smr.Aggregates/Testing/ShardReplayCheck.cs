using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>
/// Checks the current code of an aggregate against the backup of a shard from production, before it is deployed. It decodes the state of
/// every aggregate, passivated or not, replays the log after the snapshot, and compares the results with the recorded ones.
/// <code>
/// ShardReplayCheck.Of&lt;Order&gt;("backups/orders-3.backup", shard: 3, initialShards: 8);
/// </code>
/// </summary>
public static class ShardReplayCheck
{
    private static readonly Config Quiet = ConfigurationFactory.ParseString(
        "akka { actor.provider = local, loglevel = ERROR, stdout-loglevel = ERROR }");

    /// <summary>Replays the backup of a shard with the current code.</summary>
    /// <typeparam name="TAggregate">The aggregate's class, with a parameterless constructor.</typeparam>
    /// <param name="backup">The path of the shard's backup.</param>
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
        using var system = ActorSystem.Create(
            "replay", Quiet.WithFallback(config ?? Config.Empty).WithFallback(BackupReplay.NodeSerializers));
        AggregateSerializer.Bind(system);
        var machine = ShardMachine.Props(aggregate, new ShardOptions { Number = shard, InitialShards = initialShards });
        var replay = system.ActorOf(BackupReplay.Props(machine, backup, static restored => ((ShardActor)restored).DecodeAll()));
        return BackupReplay.ReportIn(replay.Ask<object>("replay", Timeout.InfiniteTimeSpan).GetAwaiter().GetResult());
    }
}
