using System.Buffers;
using System.Text.Json;
using Akka.Event;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Moves the aggregates to disk, and runs the sweeps of their rows.</content>
internal sealed partial class ShardActor
{
    private readonly ShardOptions _options;

    private void DeclareDisk()
    {
        DeclareShardCommand<MoveToDisk>(_ => _store.MoveToDisk() is not null);
        DeclareShardCommand<SweepRows>(sweep =>
        {
            var wasUpgrading = _store.Rows?.IsUpgrading;
            _store.Sweep(sweep);
            if (wasUpgrading == true && !_store.Rows!.IsUpgrading)
                LogUpgraded();
            return null;
        });
        _api.Declare(new Handler<GetDiskStatus>(_ => _store.DescribeSweep(), isQuery: true));
    }

    private void LogUpgraded() => Log.Info(
        "{0}: all aggregates of shard {1} are upgraded to version {2}.", _aggregate.GetType().Name, _options.Number, _api.ActiveVersion);

    private void ReportDisk()
    {
        if (_store.Rows is { } rows)
            _options.Signals?.Report(_options.Number, rows.NeedsSweep);
    }

    /// <summary>Writes the layout without its sizes, which may differ between replicas.</summary>
    private void DigestLayout(IBufferWriter<byte> destination)
    {
        if (_store.Rows?.Layout is not { } layout)
            return;
        var incoming = layout.Incoming is { } pages ? pages with { Segments = WithoutSizes(pages.Segments) } : null;
        destination.Write(JsonSerializer.SerializeToUtf8Bytes(layout with { Segments = WithoutSizes(layout.Segments), Incoming = incoming }));

        static SegmentInfo[] WithoutSizes(SegmentInfo[] segments) => [.. segments.Select(static segment => segment with { Bytes = 0 })];
    }
}
