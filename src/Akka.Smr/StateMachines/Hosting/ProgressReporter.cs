using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Json;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>Reports the active version, the applied entries and their results to the replica.</summary>
internal sealed class ProgressReporter(MachineContext context, TableCheckpoints tables, EventWindows events)
{
    private const int MinCorrectionBytes = 16 << 10;

    private readonly StateMachineVersions _versions = context.Versions;
    private readonly EntryRunner _entries = context.Entries;
    private readonly UserJson _json = UserJson.Of(context.Actor.System.Serialization);
    private (int Version, bool AwaitsBackup, RestoreIndexGap IndexGap, bool UsesTables) _reported;
    private ObjectMemory _objects;

    /// <summary>
    /// True if the last snapshot has an earlier format, the keys have moved or the state needs a measurement, and the replica has not been
    /// told yet.
    /// </summary>
    public bool IsSnapshotOutdated { get; set; }

    /// <summary>
    /// Reports the active version and its command reader to the replica, unless nothing has changed since the last report.
    /// </summary>
    public void ReportVersion()
    {
        var awaitsBackup = context.Mode is MachineMode.AwaitingBackup;
        var current = (_versions.ActiveVersion, awaitsBackup, _entries.Forks.LastGap, UsesTables: tables.AreInUse);
        if (_reported == current)
            return;
        _reported = current;
        var machine = awaitsBackup ? null : _versions.CurrentOrNull;
        context.Report(
            new MachineStarted(machine?.Definition.Handlers.Describe(_json.BoundNameOf) ?? [])
            {
                Reader = machine?.NewReader(),
                Version = _versions.ActiveVersion,
                Newest = _versions.Newest.Definition.Version,
                NextConversion = _versions.NextConversion,
                MayRenameTable = _versions.MayRenameTable,
                CanDecide = _versions.Newest.Decisions is not null,
                HasTables = _versions.Rows is not null,
                CanHaveKeyFile = _versions.CanHaveKeyFile,
                UsesTables = current.UsesTables,
                UsesKeyFile = _entries.Keys.AreInKeyFile,
                AwaitsBackup = awaitsBackup,
                Forks = _entries.Forks,
            });
    }

    /// <summary>Reports the entries of a batch that were applied since its last report.</summary>
    public void Report(EntryBatch batch)
    {
        if (_versions.Rows is not null || _reported.UsesTables != tables.AreInUse)
            ReportVersion();
        context.Report(
            WithResults(batch.TakeApplied()) with
            {
                ScheduledWork = _entries.ScheduledWork.TakeUpdate(),
                Feed = events.TakeUpdate(),
                Decisions = _entries.DecisionProgress,
            });
    }

    public void ReportRestored(LogIndex at)
    {
        ReportVersion();
        events.Reset();
        var feed = _entries.ScheduledWork.Feed.TakeUpdate();
        var restored = new EntriesApplied(at, default, default) { Feed = feed, Decisions = _entries.DecisionProgress, IsRestored = true };
        context.Report(WithResults(restored) with { Checkpoint = tables.HasCheckpoint ? _entries.Position : null });
    }

    /// <summary>Reports the size of a state if its snapshot has corrected the estimate, because no further entry may follow.</summary>
    public void ReportMeasured()
    {
        var before = _objects.SerializedBytes;
        if (context.Mode is MachineMode.Running && MeasureRetained() is var retained
            && Math.Abs(_objects.SerializedBytes - before) >= MinCorrectionBytes)
            context.Report(new StateMeasured(retained));
    }

    private EntriesApplied WithResults(EntriesApplied applied) => applied with
    {
        Confirmed = _entries.Results.ConfirmedUpTo(applied.UpTo),
        Verified = _entries.Results.HasVerifiedAhead ? _entries.Results.VerifiedUpTo(applied.UpTo) : default,
        Hashes = _entries.Results.TakeHashes(),
        ZeroMembers = _entries.Results.TakeZeroMembers(),
        IsSnapshotOutdated = !applied.IsRestored && TakeOutdatedSnapshot(),
        ExpectsReceipts = _entries.Results.ExpectsReceipts,
        FeatureLevel = _entries.Level.Value,
        IsAccepting = _entries.Results.PendingAcceptance is not null,
        IdempotencyKeys = _entries.Keys.Count,
        Retained = MeasureRetained(),
    };

    private RetainedMemory? MeasureRetained()
    {
        var (keys, state) = (_entries.Keys, _versions.CurrentOrNull?.Definition.MeasuredState);
        var (stateBytes, work) = (state?.Measure() ?? 0, _entries.ScheduledWork.Memory);
        _objects = state is null ? _entries.Growth.Objects : state.MeasureObjects?.Invoke() ?? default;
        if (keys.RetainedBytes == 0 && stateBytes == 0 && work.Bytes == 0 && _objects.Bytes == 0)
            return null;
        return new RetainedMemory(keys.Count - keys.CountOnDisk, keys.RetainedBytes, keys.ShrinksAt, state, stateBytes)
        {
            Work = work,
            Objects = _objects,
            AddingWork = _entries.Growth.AddingWork,
        };
    }

    /// <summary>
    /// Returns true once if the restored snapshot has an earlier format. A default that is added later does not apply to that format, so
    /// no member may keep it longer than the others. A receipt or a strict entry shows that the group cannot return to version 1.0.0.
    /// </summary>
    private bool TakeOutdatedSnapshot()
    {
        var isDue = IsSnapshotOutdated && (_entries.Results.ExpectsReceipts || _entries.Level.Has(Feature.StrictFormats));
        IsSnapshotOutdated &= !isDue;
        return isDue;
    }
}
