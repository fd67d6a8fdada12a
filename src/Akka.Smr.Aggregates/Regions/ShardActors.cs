using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Disk;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>The Props of the actors that every shard of a region runs.</summary>
/// <param name="Machine">
/// Creates a shard's state machine from its number and the plan. It handles <see cref="AggregateCommand"/> and
/// <see cref="AggregateQuery"/>.
/// </param>
/// <param name="Effects">Creates the effect actor; null for none.</param>
internal sealed record ShardActors(Func<int, RegionPlan, Props> Machine, Props? Effects)
{
    /// <summary>The reports of the shards on disk.</summary>
    public DiskSignals Signals { get; private init; } = new();

    /// <summary>Creates the user's aggregate.</summary>
    public Props? Aggregate { get; private init; }

    /// <summary>Creates a shard that has all slices, for use without a replica.</summary>
    public Props? Unreplicated { get; private init; }

    /// <summary>Creates the Props for a user's aggregate.</summary>
    public static ShardActors Of(Props aggregate, Props? effects, RegionSettings settings)
    {
        var shared = new ShardOptions
        {
            Signals = new DiskSignals(),
            Region = settings.Name,
            KeyRetention = settings.Group.IdempotencyKeyRetention,
            NumberRetention = new[] { settings.Group.IdempotencyKeyRetention, settings.Group.Sessions.ExpireAfter }.Max(),
            History = settings.History.Length > 0 ? settings.History : null,
            HasBackupDirectory = new ErasureRecords(settings.Name, settings.Group.Backup).Directory.Length > 0,
            StartedAt = system => RegionExtension.Of(system).Find(settings.Name)?.Groups.StartedAt ?? 0,
            HistoryReader = system => RegionExtension.Of(system).Find(settings.Name)?.HistoryReader,
            PastStates = settings.PastStates,
            MaxPastBytes = system => ShareOfPastBytes(system, settings),
            MaxReplyBytes = system => RegionExtension.Of(system).Find(settings.Name)?.Settings.Group.MaxCommandBytes ?? 0,
            IsRegionStarted = static (system, region) => RegionExtension.Find(system, region) is not null,
            MaxCommandBytes = static (system, region) => RegionExtension.Of(system).Find(region)?.Settings.Group.MaxCommandBytes,
            DescribeHost = static system =>
                new ShardHost(((ExtendedActorSystem)system).Provider.DefaultAddress.ToString(), RegionExtension.Of(system).Names),
        };
        return new ShardActors(
            (number, plan) => ShardMachine.Props(aggregate, shared with
            {
                Number = number,
                InitialShards = plan.InitialShards,
                MaxActive = settings.AwakeAggregatesAmong(plan.Slices.Distinct().Count()),
            }),
            ShardMachine.Effects(effects))
        {
            Signals = shared.Signals,
            Aggregate = aggregate,
            Unreplicated = ShardMachine.Props(
                aggregate, new ShardOptions { Region = settings.Name, LoggedWarnings = shared.LoggedWarnings }),
        };
    }

    private static long ShareOfPastBytes(ActorSystem system, RegionSettings settings)
    {
        var (limit, region) = (settings.MaxPastStateBytes, RegionExtension.Find(system, settings.Name));
        var shards = region is null ? 1 : region.Plan.Shards.Count(shard => !shard.IsUnused && shard.Needs(region.Node));
        return (limit == RegionSettings.DefaultPastStateBytes ? RegionSections.ScaledToMemory(system, limit) : limit) / Math.Max(1, shards);
    }
}
