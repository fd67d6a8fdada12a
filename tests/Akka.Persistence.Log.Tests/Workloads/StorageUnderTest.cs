using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Snapshots;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Disks;

namespace Akka.Persistence.Log.Tests.Workloads;

/// <summary>
/// The system under test: a journal and a snapshot store without actors, driven by the same operations as a <see cref="Model"/>.
/// </summary>
internal sealed class StorageUnderTest(EventLog journal, SnapshotFolder snapshots) : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Opens the storage on a simulated disk.</summary>
    public static StorageUnderTest On(SimulatedDisk disk, JournalOptions? options = null)
    {
        SqliteFiles.Mount(disk);
        return new StorageUnderTest(
            new EventLog(() => new JournalFolder(disk.Folder, disk, SqliteFiles.Name).Open(options ?? Formats.SmallSegments)),
            new SnapshotFolder(disk.PathOf("snapshots"), disk, static () => { }));
    }

    /// <summary>Executes an operation. Throws unless it is acknowledged.</summary>
    public void Execute(Operation operation)
    {
        var (id, number) = (operation.Id, operation.Number);
        var payload = new StoredPayload(4, "", Content(id, number, operation.Bytes));
        _ = operation.Kind switch
        {
            OperationKind.Write => Wait(journal.Write(
                [.. Enumerable.Range(0, operation.Count).Select(
                    i => (id, new StoredEvent(
                        number + i, 1, "writer", "", payload with { Bytes = Content(id, number + i, operation.Bytes) })))], true)),
            OperationKind.Delete => Wait(journal.Delete(id, number)),
            OperationKind.SaveSnapshot => Wait(snapshots.Save(new StoredSnapshot(id, number, 1, payload))),
            _ => Wait(snapshots.Delete(id, new SnapshotSelectionCriteria(number))),
        };
    }

    /// <summary>Returns the stored state in the format of <see cref="Model.Describe"/>.</summary>
    public string Describe() => string.Join('\n', Operation.Ids.Select(id =>
    {
        var events = new List<KeyValuePair<long, int>>();
        for (var from = 1L; Wait(
            journal.Read(id, from, long.MaxValue, long.MaxValue)) is { Count: > 0 } read; from = read[^1].SequenceNr + 1)
            events.AddRange(
                read.Select(one => new KeyValuePair<long, int>(one.SequenceNr, LengthOf(id, one.SequenceNr, one.Payload.Bytes))));
        var latest = Wait(snapshots.Load(id, SnapshotSelectionCriteria.Latest));
        return Model.Line(
            id, Wait(journal.HighestOf(id)), events,
            latest is null ? [] : [new(latest.SequenceNr, LengthOf(id, latest.SequenceNr, latest.Payload.Bytes))]);
    }));

    public void Dispose()
    {
        if (!(journal.Stop(WaitTimeout) & snapshots.Stop(WaitTimeout)))
            throw new TimeoutException("It does not end.");
    }

    private static T Wait<T>(Task<T> answer) => answer.WaitAsync(WaitTimeout).GetAwaiter().GetResult();

    private static byte[] Content(string id, long number, int bytes)
    {
        var content = new byte[bytes];
        content.AsSpan().Fill((byte)(id[^1] + number));
        return content;
    }

    private static int LengthOf(string id, long number, byte[] bytes) =>
        bytes.AsSpan().SequenceEqual(Content(id, number, bytes.Length))
            ? bytes.Length
            : throw new InvalidDataException($"Event {number} of {id} holds something else.");
}
