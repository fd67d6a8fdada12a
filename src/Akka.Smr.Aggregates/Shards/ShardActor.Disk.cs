using System.Buffers;
using System.Text.Json;
using Akka.Event;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Moves the aggregates to disk, and upgrades their rows.</content>
internal sealed partial class ShardActor
{
    private readonly ShardOptions _options;

    private void DeclareDisk()
    {
        _api.DeclareRows(isInUse: () => _store.Rows is not null);
        DeclareShardCommand<MoveToDisk>(_ => _store.MoveToDisk() is not null);
        DeclareShardCommand<UpgradeRows>(UpgradeRows);
        _api.Declare(new Handler<GetDiskStatus>(_ => _store.DescribeDisk(), isQuery: true));
    }

    private object? UpgradeRows(UpgradeRows command)
    {
        if (_store.Rows is not { IsUpgrading: true } rows)
            return null;
        _store.UpgradeRows(command.Step);
        if (!rows.IsUpgrading)
            Log.Info(
                "{0}: all aggregates of shard {1} are upgraded to version {2}.", _aggregate.GetType().Name, _options.Number, Apply.Version);
        return null;
    }

    private void ReportDisk()
    {
        if (_store.Rows is { } rows)
            _options.Signals?.Report(_options.Number, rows.IsUpgrading);
    }

    /// <summary>Writes the layout without its sizes, which may differ between replicas.</summary>
    private void DigestLayout(IBufferWriter<byte> destination)
    {
        if (_store.Rows?.Layout is not { } layout)
            return;
        var incoming = layout.Incoming is { } pages ? pages with { Segments = WithoutSizes(pages.Segments) } : null;
        layout = layout with { Segments = WithoutSizes(layout.Segments), Incoming = incoming };
        destination.Write(JsonSerializer.SerializeToUtf8Bytes(layout));

        static SegmentInfo[] WithoutSizes(SegmentInfo[] segments) => [.. segments.Select(static segment => segment with { Bytes = 0 })];
    }
}
