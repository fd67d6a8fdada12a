using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log;

/// <summary>
/// Appends the events of one persistence id without a persistent actor and without the journal's actor. They are ordinary events of the
/// journal. The caller must have recovered the id, and must be its only writer.
/// </summary>
/// <remarks>
/// Akka.Smr binds the constructor and the public methods by name, because neither package references the other. Callbacks run on the thread
/// that has flushed, so they must be short.
/// </remarks>
internal sealed class DirectAppender : IDisposable
{
    private readonly ExtendedActorSystem _system;
    private readonly string _persistenceId;
    private readonly string _writer = Guid.NewGuid().ToString();
    private readonly LogFolder _folder;

    /// <summary>Opens the folder of the journal plugin with this section.</summary>
    public DirectAppender(ExtendedActorSystem system, Config section, string persistenceId)
    {
        (_system, _persistenceId) = (system, StoredPayload.Storable(persistenceId));
        _folder = LogFolders.Of(system).Open(LogFolders.PathOf(system, section));
    }

    /// <summary>Throws <see cref="ConfigurationException"/> if a setting of the embedded journal is invalid.</summary>
    public static void CheckSettings(Config config) => JournalOptions.Of(config);

    /// <summary>Queues an event. The caller must then call <see cref="FlushHere"/> or <see cref="FlushInBackground"/>.</summary>
    /// <param name="sequenceNr">A number above that of the last event.</param>
    /// <param name="payload">The event. No event adapter is applied.</param>
    /// <param name="completed">Called with null once the event is durable, or with the failure that leaves the outcome unknown.</param>
    public void Append(long sequenceNr, object payload, Action<Exception?> completed)
    {
        var stored = new StoredEvent(sequenceNr, DateTime.UtcNow.Ticks, _writer, Adapter: "", StoredPayload.Of(_system, payload));
        _folder.Events.Stage(new AppendRequest([(_persistenceId, stored)], completed));
    }

    /// <summary>Writes all queued events of the folder on the calling thread, unless another thread is about to write them.</summary>
    public void FlushHere() => _folder.Events.RunHere();

    /// <summary>Has the log's thread write all queued events of the folder.</summary>
    public void FlushInBackground() => _folder.Events.RunInBackground();

    /// <summary>Deletes the events up to a sequence number.</summary>
    public void Delete(long toSequenceNr, Action<Exception> failed) => _folder.Events.Delete(_persistenceId, toSequenceNr).ContinueWith(
        deletion => failed(deletion.Exception!.GetBaseException()),
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnFaulted,
        TaskScheduler.Default);

    /// <summary>Deletes the events up to a sequence number, and removes the bytes of all deleted events from the files.</summary>
    /// <param name="toSequenceNr">The last event to delete.</param>
    /// <param name="completed">Called with null once no file has those bytes, and otherwise with the failure.</param>
    public void Scrub(long toSequenceNr, Action<Exception?> completed) => _folder.Events.Scrub(_persistenceId, toSequenceNr).ContinueWith(
        scrub => completed(scrub.Exception?.GetBaseException()),
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    public void Dispose() => LogFolders.Of(_system).Close(_folder);
}
