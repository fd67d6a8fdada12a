using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// The list of snapshots that may have data in the store, kept in the store itself. A snapshot is listed from before its first piece is
/// written until its last piece is deleted. Each change is written under a higher sequence number, so that an abandoned write that lands
/// late is not mistaken for the current list. That number is also the attempt number of the snapshot that the change adds.
/// </summary>
internal sealed class SnapshotCatalog(SnapshotStoreClient store, string persistenceId)
{
    private readonly Queue<Change> _changes = [];
    private List<KnownSnapshot>? _known;
    private long _number;
    private bool _isBusy;

    /// <summary>The listed snapshots; empty until the list has been loaded.</summary>
    public IReadOnlyList<KnownSnapshot> Known => _known ?? [];

    /// <inheritdoc cref="SnapshotList.IsIncomplete" />
    public bool IsIncomplete { get; private set; }

    /// <summary>Replaces the result of a load that has found a corrupt list, or none. Without it, a corrupt list stays unusable.</summary>
    public Action<StoreOutcome, Action<StoreOutcome>>? Rebuild { get; init; }

    /// <summary>While this is true, all requests wait. Every change of a stored snapshot begins with one.</summary>
    public bool IsPaused
    {
        get;
        set
        {
            field = value;
            Next();
        }
    }

    /// <summary>Stores the list again, unchanged.</summary>
    public void Rewrite() => Enqueue(new Change(default, false, static (_, _, _) => { }, IsRewrite: true));

    /// <summary>Loads the list unless it is already loaded. The callback receives the failure reason, or null.</summary>
    public void Open(Action<string?> done) => Enqueue(new Change(default, false, (_, _, failure) => done(failure)));

    /// <summary>
    /// Adds a snapshot for a new attempt. The callback receives the new entry, the entry of an earlier attempt that it replaces, and the
    /// failure reason.
    /// </summary>
    public void Add(SnapshotName name, Action<KnownSnapshot, KnownSnapshot?, string?> done) =>
        Enqueue(new Change(new KnownSnapshot(name, 0), true, done));

    /// <summary>
    /// Removes an entry unless a newer attempt has replaced it. If this fails, the next sweep that finds the entry retries.
    /// </summary>
    public void Remove(KnownSnapshot known, Action done) => Enqueue(new Change(known, false, (_, _, _) => done()));

    private void Enqueue(Change change)
    {
        _changes.Enqueue(change);
        Next();
    }

    private void Next()
    {
        while (!_isBusy && !IsPaused && _changes.TryPeek(out var change))
        {
            if (_known is null)
                Read();
            else if (change.IsAddition)
                Write(change, change.Known with { Attempt = _number + 1 });
            else if (change.IsRewrite || _known.Contains(change.Known))
                Write(change, null);
            else
                CompleteChange(default, null, null);
        }
    }

    private void Read()
    {
        _isBusy = true;
        store.LoadHighest(persistenceId, long.MaxValue, outcome =>
        {
            if (outcome is { IsCorrupt: true } or { Found: null, Failure: null } && Rebuild is { } rebuild)
                rebuild(outcome, OnRead);
            else
                OnRead(outcome);
        });
    }

    private void OnRead(StoreOutcome outcome)
    {
        _isBusy = false;
        var isNew = outcome is { Found: null, Failure: null };
        if (outcome.Found is SnapshotList || isNew)
        {
            _known = [.. (outcome.Found as SnapshotList)?.Snapshots ?? []];
            IsIncomplete = outcome.Found is SnapshotList { IsIncomplete: true };

            // Writes of an earlier incarnation that are still in flight have numbers below the current time.
            _number = Math.Max(outcome.Number, store.Hundredths);
        }
        else
        {
            CompleteChange(default, null, $"the list of snapshots can't be read: {outcome.Failure ?? "its format is unknown"}");
        }

        Next();
    }

    private void Write(Change change, KnownSnapshot? added)
    {
        _isBusy = true;
        var number = ++_number;
        var replaced = _known!.Find(known => known.Name == change.Known.Name);
        List<KnownSnapshot> entries = [.. _known.Where(known => known.Name != change.Known.Name)];
        if (added is { } entry)
            entries.Add(entry);
        store.Save(persistenceId, number, new SnapshotList(entries) { IsIncomplete = IsIncomplete }, outcome =>
        {
            _isBusy = false;
            if (outcome.Failure is null)
            {
                _known = entries;
                store.DeleteUpTo(persistenceId, number - 1, static _ => { });
            }

            var failure = outcome.Failure is null ? null : $"the list of snapshots can't be written: {outcome.Failure}";
            CompleteChange(added ?? default, replaced == default ? null : replaced, failure);
            Next();
        });
    }

    private void CompleteChange(KnownSnapshot added, KnownSnapshot? replaced, string? failure) =>
        _changes.Dequeue().Done(added, replaced, failure);

    private sealed record Change(
        KnownSnapshot Known, bool IsAddition, Action<KnownSnapshot, KnownSnapshot?, string?> Done, bool IsRewrite = false);
}
