using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Events;

/// <summary>
/// The events of one folder. One thread at a time runs the requests in order, and writes that are queued together share one flush. After
/// any file failure the file is closed and reopened for the next request, because only the disk can tell what a failed flush has left.
/// </summary>
internal sealed class EventLog
{
    private readonly Func<IJournalStore> _open;
    private readonly StorageThread<LogRequest> _thread;
    private readonly DiskFaults? _faults;
    private IJournalStore? _file;
    private bool _wasOpened;
    private volatile bool _mayHaveLosses = true;

    /// <summary>Starts the log's thread. The file is opened by the first request.</summary>
    public EventLog(Func<IJournalStore> open, DiskFaults? faults = null)
    {
        (_open, _faults) = (open, faults);
        _thread = new StorageThread<LogRequest>("akka-persistence-log", Run, OnThreadExit);
    }

    /// <summary>True until the journal has been opened, and then <see cref="IJournalStore.HasLosses"/>.</summary>
    public bool MayHaveLosses => _mayHaveLosses;

    /// <summary>
    /// Writes events atomically. Fails with <see cref="InvalidOperationException"/> if they cannot follow the existing events. After any
    /// other failure it is unknown whether they were written.
    /// </summary>
    /// <param name="events">The events with their persistence ids.</param>
    /// <param name="result">The task's result once the events are flushed.</param>
    public Task<T> Write<T>(IReadOnlyList<(string Id, StoredEvent Event)> events, T result) => Enqueue(true, file =>
    {
        file.Append(events);
        return result;
    });

    /// <summary>Returns the highest sequence number ever written for a persistence id, including all writes requested earlier.</summary>
    public Task<long> HighestOf(string id) => Enqueue(false, file => file.HighestOf(id));

    /// <summary>Reads a batch of events from a range of sequence numbers. The batch is empty only if the range has no events.</summary>
    public Task<List<StoredEvent>> Read(string id, long from, long to, long maxCount) => Enqueue(false, file =>
    {
        try
        {
            return file.Read(id, from, to, maxCount);
        }
        catch (RefusedException) when (file.NeedsSweep)
        {
            // The intact events leave the corrupt file.
            Sweep(id);
            throw;
        }
    });

    /// <summary>Runs an operation outside a group of changes, and starts the sweep that its findings need.</summary>
    public Task<T> Inspect<T>(Func<IJournalStore, T> inspect) => Enqueue(false, file =>
    {
        var result = inspect(file);
        if (file.NeedsSweep)
            Sweep("");
        return result;
    });

    /// <inheritdoc cref="IJournalStore.StartAfresh"/>
    public Task<long> StartAfresh(string id, StoredEvent? first) => Enqueue(true, file =>
    {
        var highest = file.StartAfresh(id, first);
        Sweep(id);
        return highest;
    });

    /// <summary>Deletes all events up to a sequence number.</summary>
    public Task<bool> Delete(string id, long to) => Enqueue(true, file =>
    {
        file.Delete(id, to);
        Sweep(id);
        return true;
    });

    /// <summary>Deletes all events up to a sequence number, and removes their bytes from the files in small steps.</summary>
    public async Task Scrub(string id, long to)
    {
        await Delete(id, to).ConfigureAwait(false);
        var started = await Enqueue(false, static file =>
        {
            file.BeginScrub();
            return file;
        }).ConfigureAwait(false);
        for (var hasMore = true; hasMore;)
            hasMore = await Enqueue(false, Continue).ConfigureAwait(false);

        bool Continue(IJournalStore file) => file == started
            ? file.ContinueScrub(id)
            : throw new RefusedException(new IOException("The journal was reopened after a failure of its disk."));
    }

    /// <summary>Queues a request, which waits for <see cref="RunHere"/> or <see cref="RunInBackground"/>.</summary>
    public void Stage(LogRequest request)
    {
        if (!_thread.Stage(request))
            request.Fail(Closed());
    }

    /// <inheritdoc cref="StorageThread{TWork}.RunHere"/>
    public void RunHere() => _thread.RunHere();

    /// <inheritdoc cref="StorageThread{TWork}.Wake"/>
    public void RunInBackground() => _thread.Wake();

    /// <summary>Finishes the queued requests and closes the file. Returns false if that exceeds the timeout.</summary>
    public bool Stop(TimeSpan timeout) => _thread.Stop(timeout);

    private static ObjectDisposedException Closed() => new(nameof(EventLog), "The journal is closed.");

    /// <summary>Removes deleted events from the file in small steps, between other requests.</summary>
    private void Sweep(string id) => _ = Enqueue(true, file =>
    {
        if (file.Sweep(id))
            Sweep(id);
        return true;
    });

    private Task<T> Enqueue<T>(bool isWrite, Func<IJournalStore, T> run)
    {
        var request = new LogRequest<T>(isWrite, run);
        if (!_thread.Post(request))
            request.Fail(Closed());
        return request.Answer;
    }

    private void Run(List<LogRequest> requests)
    {
        if (!TryRunWrites(requests))
            return;

        // Reads run after the writes, so they see the writes and do not delay them.
        foreach (var request in requests)
        {
            if (request.IsWrite)
                continue;
            try
            {
                request.Run(Open());
                request.Complete();
            }
            catch (Exception failure)
            {
                Close();
                request.Fail(failure);
            }
        }
    }

    private bool TryRunWrites(List<LogRequest> requests)
    {
        try
        {
            var file = Open();
            if (requests.Exists(static request => request.IsWrite))
            {
                file.Begin();
                foreach (var request in requests)
                {
                    if (request.IsWrite)
                        request.Run(file);
                }

                file.Commit();
            }
        }
        catch (Exception failure)
        {
            if (_file is not null)
                _faults?.OnWriteFailed(failure);
            Close();
            foreach (var request in requests)
                request.Fail(failure);
            return false;
        }

        foreach (var request in requests)
        {
            if (request.IsWrite)
                request.Complete();
        }

        return true;
    }

    private IJournalStore Open()
    {
        if (_file is not null)
            return _file;
        _file = _open();
        _mayHaveLosses = _file.HasLosses;

        // Only at the start: a sweep that fails on a full disk would otherwise close the file again after each reopening.
        if (!_wasOpened && _file.NeedsSweep)
            Sweep("");
        _wasOpened = true;
        return _file;
    }

    private void OnThreadExit()
    {
        try
        {
            _file?.PrepareForClose();
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            // No data is lost: the next open does the same work, and can report the error to a caller.
        }

        Close();
    }

    private void Close()
    {
        _file?.Dispose();
        _file = null;
    }
}
