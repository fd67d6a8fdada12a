using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Disks;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>
/// Reads a replica's stored data once, in small steps that share <c>scrub-rate</c> with the node's other scrubs. It reports to the
/// replica, which is its parent, and stops.
/// </summary>
internal sealed class ScrubActor(GroupSettings settings, ScrubPlan plan) : TimerActor
{
    private const int MaxDefectsOfPart = 100;

    // A read costs a seek or a query, however little it returns.
    private const int MinStepBytes = 32 << 10;

    // A pause also grows with the duration of its read, so that the scrub yields on a busy node.
    private const int PausePerReadTime = 4;
    private static readonly TimeSpan MaxYield = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(2);

    private readonly NodeDisks _disks = NodeDisks.Of(Context.System);
    private readonly SnapshotStoreClient _store = new(Context, settings, loadAttempts: 1);
    private readonly JournalReads _journal =
        new(DurablePlugins.Of(Context.System).Journal(settings), Context.Parent, Context.Self);

    private readonly List<EmbeddedFolder> _folders = [];
    private readonly List<StorageDefect> _defects = [];
    private List<PartCheck> _checks = [];
    private StorageParts _checked = plan.Parts;
    private int _current;
    private string? _failure;
    private TimeSpan _readAt;

    private static TimeSpan Now => Context.System.Scheduler.HighResMonotonicClock;

    public static Props Props(GroupSettings settings, ScrubPlan plan) => Actor.Props.Create(() => new ScrubActor(settings, plan));

    protected override void PreStart()
    {
        // The folders come first, because their check drops the page cache for the others.
        if (plan.Parts.HasFlag(StorageParts.Folder))
            OpenFolders();
        _checks = [.. _folders.Select(folder => new FilesCheck(folder, Self)), .. OwnChecks().Where(own => plan.Parts.HasFlag(own.Part))];
        Pause(bytes: 0, TimeSpan.Zero);
    }

    protected override void PostStop()
    {
        foreach (var unfinished in _folders.Skip(_current))
            _disks.ReleaseFolder(unfinished.Path);
        _folders.ForEach(static folder => folder.Dispose());
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Signal.Due when _current == _checks.Count:
                End(_checked, _failure);
                break;
            case Signal.Due:
                _readAt = Now;
                Timers.StartSingleTimer(typeof(Signal), Signal.TimedOut, StepTimeout);
                _checks[_current].ReadNext();
                break;
            case Signal.TimedOut:
                End(StorageParts.None, $"The storage has not answered for {StepTimeout.TotalSeconds} s.");
                break;
            case ScrubStep step:
                OnStep(step);
                break;
            case SnapshotStoreCall.Answered answer:
                _store.OnAnswered(answer);
                break;
            default:
                _journal.Receive(message);
                break;
        }
    }

    private void OpenFolders()
    {
        foreach (var plugin in new[] { settings.JournalPluginId, settings.SnapshotPluginId })
        {
            if (EmbeddedFolder.TryOpen((ExtendedActorSystem)Context.System, plugin) is not { } folder)
                continue;

            // The claim ends early, so that the same group's next scrub does not just miss it.
            if (_folders.TrueForAll(other => other.Path != folder.Path)
                && (!plan.SharesFolder || _disks.TryClaimFolder(folder.Path, settings.ScrubInterval * 0.9)))
                _folders.Add(folder);
            else
                folder.Dispose();
        }
    }

    private IEnumerable<PartCheck> OwnChecks()
    {
        var ids = new SnapshotIds(settings, plan.Self.Storage);

        // After a loss in its folder, the embedded journal refuses unknown ids. So the probe is an empty range of a known one.
        var records = JournalIds.Records(settings, plan.Self.Storage);
        var journal = new ConfirmedReads(done => _journal.Replay(records, long.MaxValue, long.MaxValue, static _ => { }, done), Self);
        var store = new ConfirmedReads(
            done => _store.LoadHighest(SnapshotStoreCall.ProbeId, long.MaxValue, outcome => done(outcome.Failure)), Self);

        yield return new SingleCheck(StorageParts.Identity, journal, ReadIdentity, Self);
        yield return new JournalCheck(settings, plan.Self, _journal, journal, Self);
        yield return Latest<HighWaterMark>(StorageParts.Marks, "high-water mark", JournalIds.Mark(settings, plan.Self.Storage), true);
        if (settings.StorageName.Length > 0)
            yield return Latest<MarkList>(StorageParts.Marks, "list of high-water marks", JournalIds.SharedMarks(settings), false);
        yield return Latest<SnapshotList>(StorageParts.SnapshotList, "list of snapshots", ids.List, plan.Snapshots.Count > 0);
        yield return new SingleCheck(StorageParts.Records, store, ReadOwnerEntry, Self);
        foreach (var record in NodeRecords.Of(Context.System).All.Where(record => (record.Owner ?? settings.Owner) == settings.Owner))
            yield return CheckOf(record);
        foreach (var snapshot in plan.Snapshots)
            yield return new SnapshotCheck(snapshot, _store, ids, store, Self);
        if (plan.Feed is { } feed)
            yield return new DelegatedCheck(StorageParts.Events, feed, Self);
        if (plan.Tables is { } tables)
            yield return new DelegatedCheck(StorageParts.Tables, tables, Self);

        SingleCheck Latest<T>(StorageParts part, string name, string id, bool isRequired) => new(
            part,
            store,
            done => _store.LoadHighest(id, long.MaxValue, outcome => done(
                outcome.Failure is { } failure ? $"The {name} is corrupt: {failure}"
                : outcome.Found is T || (outcome.Found is null && !isRequired) ? null
                : $"The {name} is missing.")),
            Self);
    }

    private SingleCheck CheckOf(NodeRecord record)
    {
        return new SingleCheck(StorageParts.Records, new ConfirmedReads(Probe, Self), Read, Self);

        void Probe(Action<string?> done) =>
            _store.LoadHighest(SnapshotStoreCall.ProbeId, long.MaxValue, outcome => done(outcome.Failure), record.PluginId);

        void Read(Action<string?> done) =>
            _store.LoadHighest(record.Id, record.Number ?? long.MaxValue, outcome => done(DefectOf(outcome)), record.PluginId);

        string? DefectOf(StoreOutcome outcome) => outcome.Failure is { } failure ? $"The {record.Name} is corrupt: {failure}"
            : outcome.Found is null || outcome.Number < record.Number ? $"The {record.Name} is missing."
            : null;
    }

    // The entry may be absent, because a failure to write it is tolerated until the next start.
    private void ReadOwnerEntry(Action<string?> done) => _store.Load(JournalIds.Owners(settings), plan.Self.Member.Value, outcome => done(
        outcome.Failure is null && settings.NodeName.Equals(outcome.Found ?? settings.NodeName) ? null : "The owner's name is corrupt."));

    private void ReadIdentity(Action<string?> done)
    {
        var isStored = false;
        _journal.Replay(
            JournalIds.Identity(settings),
            from: 1,
            to: long.MaxValue,
            read => isStored = (StorageEnvelope.Read(read.Payload) as StorageIdentity)?.Read().Self == plan.Self,
            defect => done(defect is not null ? $"The storage id is corrupt: {defect}" : isStored ? null : "The storage id is missing."));
    }

    private void OnStep(ScrubStep step)
    {
        if (step.Defect is { } defect && _defects.Count(other => other.Part == defect.Part) < MaxDefectsOfPart)
            _defects.Add(defect);
        if (step.Failure is not null)
            (_failure, _checked) = (_failure ?? step.Failure, _checked & ~_checks[_current].Part);
        if (step.Progress is null)
            _current++;
        var percent = (int)(100 * (_current + Math.Clamp(step.Progress ?? 0, 0, 1)) / _checks.Count);
        var open = _checks.Skip(_current).Select(static check => check.Part).Concat(_defects.Select(static found => found.Part));
        Context.Parent.Tell(new ScrubProgress(step.Bytes, percent, open.Aggregate(_checked, static (parts, part) => parts & ~part)));
        Pause(step.Bytes, Now - _readAt);
    }

    private void Pause(long bytes, TimeSpan readTime)
    {
        var forRate = TimeSpan.FromSeconds((double)Math.Max(bytes, MinStepBytes) / settings.ScrubRate);
        var time = new TimeSpan(Math.Max(forRate.Ticks, Math.Min(PausePerReadTime * readTime.Ticks, MaxYield.Ticks)));
        Timers.StartSingleTimer(typeof(Signal), Signal.Due, _disks.BookScrubTime(time));
    }

    private void End(StorageParts complete, string? failure)
    {
        Context.Parent.Tell(new ScrubEnded(complete, _defects, failure));
        Context.Stop(Self);
    }

    private enum Signal
    {
        Due,
        TimedOut,
    }
}
