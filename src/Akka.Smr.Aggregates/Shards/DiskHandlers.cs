using Akka.Event;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Handles the messages that move the aggregates of a shard to disk, and upgrade their rows.</summary>
internal sealed class DiskHandlers(ShardContext shard, ILoggingAdapter log)
{
    public void Declare()
    {
        shard.Api.DeclareRows(isInUse: () => shard.Store.Rows is not null);
        shard.DeclareCommand<MoveToDisk>(_ => shard.Store.MoveToDisk() is not null);
        shard.DeclareCommand<UpgradeRows>(UpgradeRows);
        shard.Api.Declare(new Handler<GetDiskStatus>(_ => shard.Store.DescribeDisk(), isQuery: true));
    }

    private object? UpgradeRows(UpgradeRows command)
    {
        if (shard.Store.Rows is not { IsUpgrading: true } rows)
            return null;
        shard.Store.UpgradeRows(command.Step);
        if (!rows.IsUpgrading)
            log.Info(
                "{0}: all aggregates of shard {1} are upgraded to version {2}.",
                shard.Aggregate.GetType().Name, shard.Options.Number, shard.Apply.Version);
        return null;
    }
}
