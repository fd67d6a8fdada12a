using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// A client of Akka.Persistence's snapshot store, whose protocol is only partly public. Not every reply of the store identifies its
/// request, so each call is an actor of its own, a <see cref="SnapshotStoreCall"/>. The actors that keep high-water marks and the list of
/// storage owners do not use this client: they send to the store directly.
/// </summary>
internal sealed class SnapshotStoreClient
{
    private static readonly DateTime ClockStart = new(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly IActorContext _context;
    private readonly Props _call;
    private readonly Func<IActorRef, Props> _callTo;
    private readonly string _pluginId;
    private readonly Dictionary<long, Action<StoreOutcome>> _waiting = [];
    private long _lastCall;
    private bool _hasOtherStore;

    /// <summary>
    /// Creates a client of a group's snapshot store. The owning actor receives the results and must pass them to <see cref="OnAnswered"/>.
    /// </summary>
    public SnapshotStoreClient(IActorContext context, GroupSettings settings, int loadAttempts = 3)
    {
        (_context, _pluginId) = (context, settings.SnapshotPluginId);
        _callTo = store =>
            Props.Create<SnapshotStoreCall>(store, settings.JournalWriteTimeout, settings.JournalRestartInterval, loadAttempts);
        _call = _callTo(DurablePlugins.Of(context.System).SnapshotStore(settings));
    }

    /// <summary>The time since the start of 2020, in hundredths of a second.</summary>
    public long Hundredths => (_context.System.Scheduler.Now.UtcDateTime - ClockStart).Ticks / (TimeSpan.TicksPerSecond / 100);

    private bool IsEmbedded =>
        _pluginId.Length > 0 && _context.System.Settings.Config.GetString($"{_pluginId}.class") == PluginInstances.EmbeddedSnapshotStore;

    /// <summary>Stores a record under a sequence number, in this or another store, replacing any existing one.</summary>
    public void Save(string persistenceId, long number, ISmrMessage record, Action<StoreOutcome> done, IActorRef? store = null) =>
        Call(SaveRequest(persistenceId, number, StorageEnvelope.Write(record)), done, store);

    /// <summary>
    /// Like <see cref="Save"/>, but returns an array that the next call may take as <paramref name="spare"/> once this call has succeeded.
    /// Large arrays would otherwise cause full collections. Returns null unless the store is the embedded one, which keeps no array.
    /// </summary>
    public byte[]? SavePiece(string persistenceId, long number, SnapshotPiece piece, byte[]? spare, Action<StoreOutcome> done)
    {
        var envelope = StorageEnvelope.Write(Manifests.SnapshotPiece, StoredSnapshotCodec.WriterOf(piece), spare);
        Call(SaveRequest(persistenceId, number, envelope), done);
        return spare is not null || IsEmbedded ? envelope : null;
    }

    /// <summary>Loads the record with exactly this sequence number.</summary>
    public void Load(string persistenceId, long number, Action<StoreOutcome> done) => Call(
        new LoadSnapshot(persistenceId, new SnapshotSelectionCriteria(number, DateTime.MaxValue, number, DateTime.MinValue), long.MaxValue),
        outcome => done(outcome.Number == number ? outcome : outcome with { Found = null, Number = 0 }));

    /// <summary>Loads the record with the highest sequence number up to this one, from this or another store.</summary>
    public void LoadHighest(string persistenceId, long upTo, Action<StoreOutcome> done, string? pluginId = null) => Call(
        new LoadSnapshot(persistenceId, new SnapshotSelectionCriteria(upTo, DateTime.MaxValue), long.MaxValue), done,
        pluginId is null ? null : DurablePlugins.Of(_context.System).SnapshotStore(pluginId));

    /// <summary>Deletes the record with this sequence number.</summary>
    public void Delete(string persistenceId, long number, Action<StoreOutcome> done) =>
        Call(new DeleteSnapshot(new SnapshotMetadata(persistenceId, number, DateTime.MinValue)), done);

    /// <summary>Deletes all records up to a sequence number.</summary>
    public void DeleteUpTo(string persistenceId, long number, Action<StoreOutcome> done) =>
        Call(new DeleteSnapshots(persistenceId, new SnapshotSelectionCriteria(number, DateTime.MaxValue)), done);

    /// <summary>Tries to delete a range of records in the embedded store. Other stores might ignore the lower bound.</summary>
    public void DeleteRangeIfEmbedded(string persistenceId, long from, long to, Action done)
    {
        if (IsEmbedded)
            Call(new DeleteSnapshots(persistenceId, new SnapshotSelectionCriteria(to, DateTime.MaxValue, from)), _ => done());
        else
            done();
    }

    /// <summary>Finds the array of all persistence ids with a prefix, or null. Only the embedded store can list them.</summary>
    public void ListIds(string prefix, Action<StoreOutcome> done)
    {
        if (EmbeddedFolder.TryOpen((ExtendedActorSystem)_context.System, _pluginId) is not { } folder)
        {
            done(default);
            return;
        }

        var (call, self) = (++_lastCall, _context.Self);
        _waiting.Add(call, done);
        folder.ListSnapshotIds(prefix).ContinueWith(
            listed =>
            {
                var failure = listed.Exception?.GetBaseException().Message;
                self.Tell(new SnapshotStoreCall.Answered(call, new StoreOutcome(failure is null ? listed.Result : null, 0, failure)), self);
                folder.Dispose();
            },
            TaskScheduler.Default);
    }

    /// <summary>Runs <see cref="EmbeddedFolder.ReadSnapshotParts"/>, and calls back even if it fails. False for another store.</summary>
    public bool TryReadParts(string persistenceId, Action<Func<long, (long, Func<long, Memory<byte>, int>)?>> job, Action done)
    {
        if (_hasOtherStore || EmbeddedFolder.TryOpen((ExtendedActorSystem)_context.System, _pluginId) is not { } folder)
        {
            _hasOtherStore = true;
            return false;
        }

        var (call, self) = (++_lastCall, _context.Self);
        _waiting.Add(call, _ => done());
        folder.ReadSnapshotParts(persistenceId, job).ContinueWith(
            read =>
            {
                self.Tell(new SnapshotStoreCall.Answered(call, new StoreOutcome(null, 0, read.Exception?.Message)), self);
                folder.Dispose();
            },
            TaskScheduler.Default);
        return true;
    }

    /// <summary>Passes the result of a call to its callback.</summary>
    public void OnAnswered(SnapshotStoreCall.Answered answer)
    {
        if (_waiting.Remove(answer.Call, out var done))
            done(answer.Outcome);
    }

    /// <summary>Sends any request to the store.</summary>
    public void Call(ISnapshotRequest request, Action<StoreOutcome> done, IActorRef? store = null)
    {
        _waiting.Add(++_lastCall, done);
        _context.ActorOnSameDispatcher(store is null ? _call : _callTo(store))
            .Tell(new SnapshotStoreCall.Start(_lastCall, request), _context.Self);
    }

    private SaveSnapshot SaveRequest(string persistenceId, long number, byte[] envelope) =>
        new(new SnapshotMetadata(persistenceId, number, _context.System.Scheduler.Now.UtcDateTime), envelope);
}
