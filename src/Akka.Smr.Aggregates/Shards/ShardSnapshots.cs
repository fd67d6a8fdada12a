using System.Buffers;
using System.Text.Json;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Takes and restores the snapshots of a shard, computes its digest, and carries its state into the next version.</summary>
internal sealed class ShardSnapshots(ShardContext shard, AggregateRecordCodec codec)
{
    /// <summary>
    /// The slice ownership as snapshot parts. Empty for a shard without handovers, so that its snapshot and digest match those of versions
    /// that do not support handovers.
    /// </summary>
    private SliceOwnership[] OwnershipParts =>
        ReferenceEquals(shard.Handovers.Ownership, SliceOwnership.Untouched) ? [] : [shard.Handovers.Ownership];

    private ForkedSlices[] ForkParts => shard.Handovers.HasForkedSlices ? [new ForkedSlices()] : [];

    private ShardPart[] GapParts => shard.Store.HasImportGap ? [new ShardPart([]) { HasImportGap = true }] : [];

    private ShardPart[] StartParts =>
        shard.Store.StartStates.View() is [_, ..] states ? [new ShardPart([]) { StartStates = states }] : [];

    public void Declare()
    {
        shard.Api.DeclareSnapshot<IShardPart>(
            () => OwnershipParts.Concat<IShardPart>(ForkParts).Concat(shard.Store.TakeParts())
                .Concat(ShardParts.Of(shard.Store.EndedImports.View())).Concat(shard.Store.Keys.TakeParts())
                .Concat(shard.Handovers.Past.Parts).Concat(GapParts).Concat(ShardParts.Of(shard.Store.BucketEnds.View()))
                .Concat(shard.Store.Erasures.Parts).Concat(StartParts),
            () =>
            {
                shard.Store.Clear();
                shard.Store.HasImportGap = false;
                shard.Handovers.Restore(SliceOwnership.Untouched);
                shard.Handovers.Past.Reset();
            },
            part => RestorePart(part, static record => record.ToArray()));
        shard.Api.DeclareDigest(destination =>
        {
            ShardParts.Digest(shard.Store.InOrder(), codec, shard.Definition, destination);
            ShardParts.Digest(shard.Store.BucketEnds.View(), destination);
            DigestLayout(destination);
            shard.Store.Keys.Digest(destination);
            foreach (var ownership in OwnershipParts)
                destination.Write(JsonSerializer.SerializeToUtf8Bytes(ownership.ForDigest(), ReflectedJson.Options));
            foreach (var clock in shard.Handovers.Past.Clock.Parts)
                destination.Write(JsonSerializer.SerializeToUtf8Bytes(clock, ReflectedJson.Options));
            foreach (var erasures in shard.Store.Erasures.Parts)
                destination.Write(JsonSerializer.SerializeToUtf8Bytes(erasures, ReflectedJson.Options));
        });
        if (shard.Definition.Upgrade is { } upgrade)
            shard.Api.DeclareUpgrade(ShardMachine.Props(upgrade.Before, shard.Options), UpgradePart, UpgradeLossyAggregates);
    }

    private void UpgradePart(object? part)
    {
        if (part is ShardPart { StartStates.Count: > 0 } starts)
            shard.Store.StartStates.Add(starts.StartStates.Select(shard.Starts.Upgrade));
        else
            RestorePart((IShardPart)part!, AggregateRecordCodec.MarkAsPreviousVersion);
    }

    private void RestorePart(IShardPart part, Func<ReadOnlySpan<byte>, byte[]> keep)
    {
        if (part is ForkedSlices)
            return;
        if (part is SliceOwnership ownership)
        {
            shard.Handovers.Restore(ownership);
            return;
        }

        if (part is StampClockPart clock)
        {
            shard.Handovers.Past.Restore(clock);
            return;
        }

        if (part is UnpurgedErasures erasures)
        {
            shard.Store.Erasures.Restore(erasures);
            return;
        }

        if (part is KeyPart keys)
        {
            shard.Store.Keys.Restore(keys);
            return;
        }

        if (part is DiskLayout layout)
        {
            shard.Store.Restore(layout);
            shard.ReportDisk();
            return;
        }

        foreach (var (id, record) in ((ShardPart)part).Aggregates)
            shard.Store.Add(id, keep(record.Span));
        foreach (var ended in ((ShardPart)part).EndedImports)
            shard.Store.EndedImports.Restore(ended);
        shard.Store.BucketEnds.Add(((ShardPart)part).BucketEnds);
        shard.Store.StartStates.Add(((ShardPart)part).StartStates);
        shard.Store.HasImportGap |= ((ShardPart)part).HasImportGap;
    }

    /// <summary>Writes the layout without its sizes, which may differ between replicas.</summary>
    private void DigestLayout(IBufferWriter<byte> destination)
    {
        if (shard.Store.Rows?.Layout is not { } layout)
            return;
        var incoming = layout.Incoming is { } pages ? pages with { Segments = WithoutSizes(pages.Segments) } : null;
        layout = layout with { Segments = WithoutSizes(layout.Segments), Incoming = incoming };
        destination.Write(JsonSerializer.SerializeToUtf8Bytes(layout, ReflectedJson.Options));

        static SegmentInfo[] WithoutSizes(SegmentInfo[] segments) => [.. segments.Select(static segment => segment with { Bytes = 0 })];
    }

    /// <summary>Takes over as objects the aggregates that cannot be serialized whole. The new version may correct their state.</summary>
    private void UpgradeLossyAggregates(StateMachineBase previous)
    {
        var old = ((ShardActor)previous).Shard;

        // The loss policy depends on the ownership, and adding an aggregate may passivate another.
        shard.Handovers.Restore(old.Handovers.Ownership);
        shard.Handovers.Past.Reset();
        old.Handovers.Past.Records?.Clear();
        if (old.Store.Rows is not null)
        {
            shard.Store.UpgradeFrom(old.Store, Convert);
            shard.ReportDisk();
            return;
        }

        shard.Store.RowCodec.Records.ConvertsToSecondFormat = shard.Api.MayHaveEarlierReplicas;
        foreach (var (id, stored) in old.Store.View())
        {
            if (stored is not AggregateRecord record || !old.Store.IsLossy(record))
                continue;
            shard.Store.Put(id, record.Convert(Convert));
            old.Store.Remove(id);
        }

        object? Convert(object? state) => shard.Store.RowCodec.Records.Convert(() => StateCopy.Of(state));
    }
}
