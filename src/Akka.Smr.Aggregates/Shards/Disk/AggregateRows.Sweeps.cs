using System.Runtime.ExceptionServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Disk;

/// <content>Deletes the rows of dropped slices and rewrites those of earlier versions, a bounded number per logged command.</content>
internal sealed partial class AggregateRows
{
    // Both numbers determine the results of logged commands, so they must never change.
    private const int RowsPerDeletion = 256;
    private const int RowsPerUpgrade = 64;

    private readonly Queue<uint> _dropped;

    // The aggregates whose upgrade failed on this replica although the log counts it as done. They block checkpoints, so that corrected
    // code repeats the upgrade after a restart.
    private readonly SortedDictionary<string, Exception> _notUpgraded = new(StringComparer.Ordinal);
    private byte[] _deletedUpTo;
    private int[] _upgrades;
    private UpgradeProgress? _upgrading;

    /// <summary>True if rows remain to be deleted or upgraded.</summary>
    public bool NeedsSweep => _dropped.Count > 0 || _upgrading is not null;

    public bool IsUpgrading => _upgrading is not null;

    /// <summary>Records that all rows need the upgrade to this version.</summary>
    public void BeginUpgrade()
    {
        // The source sends the pages again, once it runs this version too.
        DiscardStaged();
        _upgrades = [.. _upgrades, _codec.Version];
        _upgrading = new UpgradeProgress(_upgrading?.Oldest ?? _codec.Version, [], _nextSegment, Index);
    }

    /// <summary>Returns the next sweep. An upgrade is tried first, so that a row on which the user's code throws blocks nothing else.</summary>
    public DiskStatus Describe(Func<string, bool> isActive)
    {
        if (_dropped.Count > 0)
            return new DiskStatus(true, new SweepRows(null), null);
        if (_upgrading is null)
            return new DiskStatus(true, null, null);
        foreach (var (key, row) in NextToUpgrade(_upgrading))
        {
            if (RowKey.IsAggregate(key) && RowKey.IdOf(key) is var id && !isActive(id) && TryUpgrade(id, row, out var failure) is null)
                return new DiskStatus(true, null, failure!.Message);
        }

        return new DiskStatus(true, new SweepRows(_upgrading.Step), null);
    }

    /// <summary>Deletes some rows of the oldest dropped segments.</summary>
    public void DeleteNext()
    {
        for (var left = RowsPerDeletion; left > 0 && _dropped.TryPeek(out var segment);)
        {
            foreach (var (key, _) in Scan([segment], _deletedUpTo).Take(left))
            {
                _table.Delete(key);
                (_deletedUpTo, left) = (key, left - 1);
            }

            if (left-- <= 0)
                return;
            _dropped.Dequeue();
            _deletedUpTo = [];
        }
    }

    /// <summary>Rewrites the next rows in this version. Rows that are current already are rewritten too, as only keys are exact.</summary>
    /// <param name="step">The step to run. Any other than the next one is ignored.</param>
    /// <param name="tryMarkActive">Marks an aggregate as changed if it is active, in which case its row is written later.</param>
    public void UpgradeNext(long step, Func<string, bool> tryMarkActive)
    {
        if (_upgrading is not { } progress || progress.Step != step)
            return;
        var (count, last) = (0, progress.After);
        foreach (var (key, row) in NextToUpgrade(progress))
        {
            (count, last) = (count + 1, key);
            if (RowKey.IsAggregate(key) && RowKey.IdOf(key) is var id && !tryMarkActive(id))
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

    private IEnumerable<KeyValuePair<byte[], byte[]>> NextToUpgrade(UpgradeProgress progress) =>
        Scan(_segments.Values.Select(static segment => segment.Number).Where(number => number < progress.EndSegment), progress.After)
            .Take(RowsPerUpgrade);

    private void Rewrite(string id, byte[] row)
    {
        if (TryUpgrade(id, row, out var failure) is { } record)
        {
            Replace(id, record, Index, row.Length);
            return;
        }

        _table.Put(RowKey.OfAggregate(_segments[Slices.Of(id)].Number, id), row, Index);
        _notUpgraded[id] = failure!;
    }

    private byte[]? TryUpgrade(string id, byte[] row, out Exception? failure)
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
