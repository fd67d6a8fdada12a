using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;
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
    private static readonly DateTime Origin = new(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly IActorContext _context;
    private readonly Props _call;
    private readonly string _pluginId;
    private readonly Dictionary<long, Action<StoreOutcome>> _waiting = [];
    private long _lastCall;

    /// <summary>
    /// Creates a client of a group's snapshot store. The owning actor receives the results and must pass them to <see cref="OnAnswered"/>.
    /// </summary>
    public SnapshotStoreClient(IActorContext context, GroupSettings settings, int loadAttempts = 3)
    {
        (_context, _pluginId) = (context, settings.SnapshotPluginId);
        var store = DurablePlugins.Of(context.System).SnapshotStore(settings.SnapshotPluginId);
        _call = Props.Create<SnapshotStoreCall>(store, settings.JournalWriteTimeout, settings.JournalRestartInterval, loadAttempts);
    }

    /// <summary>The time since the start of 2020, in hundredths of a second.</summary>
    public long Hundredths => (_context.System.Scheduler.Now.UtcDateTime - Origin).Ticks / (TimeSpan.TicksPerSecond / 100);

    /// <summary>Stores a record under a sequence number, replacing any existing one.</summary>
    public void Save(string persistenceId, long number, ISmrMessage record, Action<StoreOutcome> done) =>
        Call(new SaveSnapshot(
            new SnapshotMetadata(persistenceId, number, _context.System.Scheduler.Now.UtcDateTime), StorageEnvelope.Write(record)), done);

    /// <summary>Loads the record with exactly this sequence number.</summary>
    public void Load(string persistenceId, long number, Action<StoreOutcome> done) => Call(
        new LoadSnapshot(persistenceId, new SnapshotSelectionCriteria(number, DateTime.MaxValue, number, DateTime.MinValue), long.MaxValue),
        outcome => done(outcome.Number == number ? outcome : outcome with { Found = null, Number = 0 }));

    /// <summary>Loads the record with the highest sequence number up to this one.</summary>
    public void LoadHighest(string persistenceId, long upTo, Action<StoreOutcome> done) => Call(
        new LoadSnapshot(persistenceId, new SnapshotSelectionCriteria(upTo, DateTime.MaxValue), long.MaxValue),
        done);

    /// <summary>Deletes the record with this sequence number.</summary>
    public void Delete(string persistenceId, long number, Action<StoreOutcome> done) =>
        Call(new DeleteSnapshot(new SnapshotMetadata(persistenceId, number, DateTime.MinValue)), done);

    /// <summary>Deletes all records up to a sequence number.</summary>
    public void DeleteUpTo(string persistenceId, long number, Action<StoreOutcome> done) =>
        Call(new DeleteSnapshots(persistenceId, new SnapshotSelectionCriteria(number, DateTime.MaxValue)), done);

    /// <summary>Tries to delete a range of records in the embedded store. Other stores might ignore the lower bound.</summary>
    public void DeleteRangeIfEmbedded(string persistenceId, long from, long to, Action done)
    {
        if (_pluginId.Length > 0
            && _context.System.Settings.Config.GetString($"{_pluginId}.class") == PluginInstances.EmbeddedSnapshotStore)
            Call(new DeleteSnapshots(persistenceId, new SnapshotSelectionCriteria(to, DateTime.MaxValue, from)), _ => done());
        else
            done();
    }

    /// <summary>Passes the result of a call to its callback.</summary>
    public void OnAnswered(SnapshotStoreCall.Answered answer)
    {
        if (_waiting.Remove(answer.Call, out var done))
            done(answer.Outcome);
    }

    /// <summary>Sends any request to the store.</summary>
    public void Call(ISnapshotRequest request, Action<StoreOutcome> done)
    {
        _waiting.Add(++_lastCall, done);
        _context.ActorOnSameDispatcher(_call).Tell(new SnapshotStoreCall.Start(_lastCall, request), _context.Self);
    }
}
