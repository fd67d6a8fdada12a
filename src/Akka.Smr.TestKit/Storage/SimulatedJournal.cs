using System.Collections.Immutable;
using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.TestKit.Storage;

/// <summary>
/// The journal of a simulated node. Stores events on the node's disk, using the real serializers. It gives the same guarantees as the SQL
/// journal: a request is written atomically, an event that already exists fails its request, and an event that cannot be serialized is
/// rejected.
/// </summary>
internal sealed class SimulatedJournal(Config config) : AsyncWriteJournal
{
    private readonly DiskCalls _calls = new(Context.System, config);
    private readonly bool _isShared = config.GetBoolean(FollowModes.SharedKey);

    /// <summary>The writes in progress, each with the readers that wait for it.</summary>
    private readonly List<(string PersistenceId, List<TaskCompletionSource> Waiting)> _inFlight = [];

    private DiskRows Rows => _calls.Disk.Journal.Rows;

    /// <summary>Keeps the highest deleted row as a tombstone, so that an emptied journal does not restart its sequence numbers.</summary>
    public static List<RowChange> Deletions(DiskRows rows, string persistenceId, long to)
    {
        var deleted = rows.Of(persistenceId)
            .TakeWhile(row => row.Key <= to)
            .Select(row => new RowChange(RowChangeKind.Put, persistenceId, row.Key, null))
            .ToList();
        if (deleted.Count > 0)
            deleted[^1] = deleted[^1] with { Row = new StoredRow(true, 0, "", new StoredPayload(0, "", [])).Write() };
        return deleted;
    }

    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        // A restarted actor must see what its earlier instance is still writing, whether that succeeds or fails.
        if (_inFlight.FindLast(write => write.PersistenceId == persistenceId).Waiting is { } waiting)
        {
            // Use a separate task for each waiter: if several awaited one task, all but one would continue on the thread pool.
            var ended = new TaskCompletionSource();
            waiting.Add(ended);
            await ended.Task.ConfigureAwait(false);
        }

        await _calls.Read($"highest {persistenceId}").ConfigureAwait(false);
        return Rows.HighestOf(persistenceId);
    }

    public override async Task ReplayMessagesAsync(
        IActorContext context,
        string persistenceId,
        long fromSequenceNr,
        long toSequenceNr,
        long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        await _calls.Read($"replay {persistenceId}").ConfigureAwait(false);
        var left = max;
        foreach (var (number, bytes) in Rows.Of(persistenceId).Where(row => row.Key >= fromSequenceNr && row.Key <= toSequenceNr).ToList())
        {
            var row = StoredRow.Read(bytes);
            if (row.IsDeleted)
                continue;
            if (left-- <= 0)
                return;
            recoveryCallback(new Persistent(
                _calls.Decode(row.Payload), number, persistenceId, row.Payload.Manifest, writerGuid: row.Writer, timestamp: row.Timestamp));
        }
    }

    protected override Task<IImmutableList<Exception?>?> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var rows = new List<RowChange>();
        var results = ImmutableArray.CreateBuilder<Exception?>();
        foreach (var write in messages)
            results.Add(TryAdd(rows, write));

        IImmutableList<Exception?>? rejections = results.All(result => result is null) ? null : results.ToImmutable();
        return rows.Count == 0 ? Task.FromResult(rejections) : Write(rows, rejections, results.Count);
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken)
    {
        var what = string.Create(CultureInfo.InvariantCulture, $"delete {persistenceId}@..{toSequenceNr}");
        return _calls.Remove(_calls.Disk.Journal, what, rows => Deletions(rows, persistenceId, toSequenceNr));
    }

    private async Task<IImmutableList<Exception?>?> Write(List<RowChange> rows, IImmutableList<Exception?>? rejections, int count)
    {
        var inFlight = (rows[0].Key, Waiting: new List<TaskCompletionSource>());
        _inFlight.Add(inFlight);
        try
        {
            await _calls.Write(_calls.Disk.Journal, rows).ConfigureAwait(false);
            return rejections;
        }
        catch (WriteRejectedException rejection)
        {
            return ImmutableArray.CreateRange(Enumerable.Repeat<Exception?>(rejection, count));
        }
        finally
        {
            _inFlight.Remove(inFlight);
            foreach (var waiting in inFlight.Waiting)
                waiting.TrySetResult();
        }
    }

    private Exception? TryAdd(List<RowChange> rows, AtomicWrite write)
    {
        var before = rows.Count;
        try
        {
            foreach (var stored in (IEnumerable<IPersistentRepresentation>)write.Payload)
            {
                // Akka.Persistence.Sql stores an id of the running plugin, instead of the actor's.
                var writer = _isShared ? $"{_calls.Process}" : stored.WriterGuid;
                var row = new StoredRow(false, stored.Timestamp, writer, _calls.Encode(stored.Payload)).Write();
                rows.Add(new RowChange(RowChangeKind.Insert, stored.PersistenceId, stored.SequenceNr, row));
            }

            return null;
        }
        catch (Exception failure)
        {
            rows.RemoveRange(before, rows.Count - before);
            return failure;
        }
    }
}
