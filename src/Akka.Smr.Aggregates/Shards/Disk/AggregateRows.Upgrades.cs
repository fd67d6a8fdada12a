using System.Runtime.ExceptionServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Disk;

/// <content>Rewrites the rows of earlier versions, a bounded number per logged command. Until then a row is upgraded when read.</content>
internal sealed partial class AggregateRows
{
    // It determines the results of logged commands, so it must never change.
    private const int RowsPerUpgrade = 64;

    // The aggregates whose upgrade failed on this replica although the log counts it as done. They block checkpoints, so that corrected
    // code repeats the upgrade after a restart.
    private readonly SortedDictionary<string, Exception> _notUpgraded = new(StringComparer.Ordinal);
    private int[] _upgrades;
    private UpgradeProgress? _upgrading;

    /// <summary>True while some rows may be of an earlier version.</summary>
    public bool IsUpgrading => _upgrading is not null;

    /// <summary>Records that all rows need the upgrade to this version.</summary>
    public void BeginUpgrade()
    {
        // The source sends the pages again, once it runs this version too.
        DiscardStaged();
        _upgrades = [.. _upgrades, _codec.Version];
        _upgrading = new UpgradeProgress(_upgrading?.Oldest ?? _codec.Version, [], _nextSegment, Index);
    }

    /// <summary>Returns the next step, after trying it. A step in which the user's code throws is never logged.</summary>
    public DiskStatus Describe()
    {
        if (_upgrading is null)
            return new DiskStatus(true, null, null);
        foreach (var (_, kind, id, row) in NextToUpgrade(_upgrading))
        {
            if (kind == RowKind.Aggregate && !row.IsEmpty && TryUpgrade(id, row, out var failure) is null)
                return new DiskStatus(true, null, failure!.Message);
        }

        return new DiskStatus(true, new UpgradeRows(_upgrading.Step), null);
    }

    /// <summary>Rewrites the next rows in this version. Rows that are current already are rewritten too, as only keys are exact.</summary>
    /// <param name="step">The step to run. Any other than the next one is ignored.</param>
    /// <param name="tryMarkActive">Marks an aggregate as changed if it is active, in which case its row is written later.</param>
    public void UpgradeNext(long step, Func<string, bool> tryMarkActive)
    {
        if (_upgrading is not { } progress || progress.Step != step)
            return;
        var (count, last) = (0, progress.After);
        foreach (var (key, kind, id, row) in NextToUpgrade(progress))
        {
            (count, last) = (count + 1, key);
            if (kind == RowKind.Aggregate && !tryMarkActive(id))
                Rewrite(id, row);
        }

        _upgrading = count < RowsPerUpgrade ? null : progress with { After = last, Step = Index };
    }

    /// <summary>Adds an aggregate from memory, whose record may still be of the previous version.</summary>
    public void Import(string id, byte[] record)
    {
        var row = _codec.Write(record);
        Insert(_segments, id, row);
        if (AggregateRecordCodec.MayBeOfPreviousVersion(record))
            Rewrite(id, row);
    }

    /// <summary>Throws if the rows must not become a checkpoint.</summary>
    public void ThrowIfNotUpgraded()
    {
        if (_notUpgraded.Values.FirstOrDefault() is { } failure)
            ExceptionDispatchInfo.Throw(failure);
    }

    private IEnumerable<ShardRow> NextToUpgrade(UpgradeProgress progress) => _table
        .Scan(_segments.Values.Select(static segment => segment.Number).Where(number => number < progress.EndSegment), progress.After)
        .Take(RowsPerUpgrade);

    private void Rewrite(string id, ReadOnlyMemory<byte> row)
    {
        if (TryUpgrade(id, row, out var failure) is { } record)
        {
            Replace(id, record, Index, row.Length);
            return;
        }

        _table.Replace(_segments[Slices.Of(id)].Number, RowKind.Aggregate, id, row.Span, Index);
        _notUpgraded[id] = failure!;
    }

    private byte[]? TryUpgrade(string id, ReadOnlyMemory<byte> row, out Exception? failure)
    {
        failure = null;
        try
        {
            return _codec.Records.Upgrade(RecordIn(row));
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            failure = ShardParts.UpgradeFailed(id, thrown);
            return null;
        }
    }
}
