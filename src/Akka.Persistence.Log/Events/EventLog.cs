using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Events;

/// <summary>
/// All events of a folder. One thread does everything, in the order in which it is asked; what is to be written and waits at the same time
/// is flushed together. After any failure of the file it is closed, and opened anew for the next request: what a failed flush has left
/// behind is only known from the disk.
/// </summary>
internal sealed class EventLog
{
    private readonly Func<JournalFile> _open;
    private readonly StorageThread<LogRequest> _thread;
    private JournalFile? _file;

    /// <summary>Starts its thread. The file is opened when something is asked of it.</summary>
    public EventLog(Func<JournalFile> open)
    {
        _open = open;
        _thread = new StorageThread<LogRequest>("akka-persistence-log", Run, Leave);
    }

    /// <summary>
    /// Writes events, all or none. Fails with <see cref="InvalidOperationException"/> if they can't follow what is there; after any other
    /// failure it is not known whether they are written.
    /// </summary>
    /// <param name="events">The events with their persistence ids.</param>
    /// <param name="answer">What the task gives when they are flushed.</param>
    public Task<T> Write<T>(IReadOnlyList<(string Id, StoredEvent Event)> events, T answer) => Ask(true, file =>
    {
        file.Append(events);
        return answer;
    });

    /// <summary>The highest sequence number ever written under a persistence id, after all writes that were asked for before.</summary>
    public Task<long> HighestOf(string id) => Ask(false, file => file.HighestOf(id));

    /// <summary>Reads some events from one number to another, and none only if there are none.</summary>
    public Task<List<StoredEvent>> Read(string id, long from, long to, long most) => Ask(false, file => file.Read(id, from, to, most));

    /// <summary>Deletes all events up to a number.</summary>
    public Task<bool> Delete(string id, long to) => Ask(true, file =>
    {
        file.Delete(id, to);
        Sweep(id);
        return true;
    });

    /// <summary>Does what was asked for, and closes the file. Returns false if that was not done in that time.</summary>
    public bool End(TimeSpan patience) => _thread.End(patience);

    /// <summary>Takes what is deleted out of the file, step by step between other requests.</summary>
    private void Sweep(string id) => _ = Ask(true, file =>
    {
        if (file.Sweep(id))
            Sweep(id);
        return true;
    });

    private Task<T> Ask<T>(bool changes, Func<JournalFile, T> run)
    {
        var request = new LogRequest<T>(changes, run);
        if (!_thread.Post(request))
            request.Fail(new ObjectDisposedException(nameof(EventLog), "The journal is closed."));
        return request.Answer;
    }

    private void Run(List<LogRequest> requests)
    {
        if (!TryChange(requests))
            return;

        // They see what was written above, and do not hold it up.
        foreach (var request in requests)
        {
            if (request.Changes)
                continue;
            try
            {
                request.Run(_file ??= _open());
                request.Complete();
            }
            catch (Exception failure)
            {
                Close();
                request.Fail(failure);
            }
        }
    }

    private bool TryChange(List<LogRequest> requests)
    {
        try
        {
            _file ??= _open();
            if (requests.Exists(static request => request.Changes))
            {
                _file.Begin();
                foreach (var request in requests)
                {
                    if (request.Changes)
                        request.Run(_file);
                }

                _file.Commit();
            }
        }
        catch (Exception failure)
        {
            Close();
            foreach (var request in requests)
                request.Fail(failure);
            return false;
        }

        foreach (var request in requests)
        {
            if (request.Changes)
                request.Complete();
        }

        return true;
    }

    private void Leave()
    {
        try
        {
            _file?.Tidy();
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException)
        {
            // Nothing is lost: the next opening does the same, and has somebody to tell.
        }

        Close();
    }

    private void Close()
    {
        _file?.Dispose();
        _file = null;
    }
}
