using System.Collections.Concurrent;
using System.Threading.Channels;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>Commits the writes of one plugin in order. Those that arrive during a batch form the next one.</summary>
internal sealed class WriteQueue
{
    private readonly Channel<Write> _waiting = Channel.CreateUnbounded<Write>(new UnboundedChannelOptions { SingleReader = true });
    private readonly ConcurrentDictionary<string, Task> _lastWriteOfId = new(StringComparer.Ordinal);
    private readonly Func<IReadOnlyList<RowChange>, Task> _commit;

    public WriteQueue(Func<IReadOnlyList<RowChange>, Task> commit)
    {
        _commit = commit;
        _ = Run();
    }

    /// <summary>Commits changes atomically. They are dropped if the caller stops waiting before they are sent.</summary>
    public async Task Add(IReadOnlyList<RowChange> changes, CancellationToken cancellation)
    {
        var write = new Write(changes, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), cancellation);
        foreach (var change in changes)
            _lastWriteOfId[change.PersistenceId] = write.Done.Task;
        try
        {
            await _waiting.Writer.WriteAsync(write, CancellationToken.None).ConfigureAwait(false);
            await write.Done.Task.ConfigureAwait(false);
        }
        finally
        {
            foreach (var change in changes)
                _lastWriteOfId.TryRemove(KeyValuePair.Create(change.PersistenceId, write.Done.Task));
        }
    }

    /// <summary>Completes when the earlier writes of an id have succeeded or failed, so that a read sees their effect.</summary>
    public async ValueTask AfterWritesOf(string persistenceId)
    {
        if (_lastWriteOfId.TryGetValue(persistenceId, out var write))
            await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Stop() => _waiting.Writer.Complete();

    private async Task Run()
    {
        while (await _waiting.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            var batch = new List<Write>();
            for (var size = default(BatchSize); !size.IsFull && _waiting.Reader.TryRead(out var write);)
            {
                if (write.Cancellation.IsCancellationRequested)
                {
                    write.Done.SetCanceled(write.Cancellation);
                    continue;
                }

                batch.Add(write);
                size = size.With(write.Changes);
            }

            if (batch.Count > 0)
                await Commit(batch).ConfigureAwait(false);
        }
    }

    private async Task Commit(List<Write> batch)
    {
        try
        {
            await _commit([.. batch.SelectMany(static write => write.Changes)]).ConfigureAwait(false);
            batch.ForEach(static write => write.Done.SetResult());
        }
        catch (DatabaseException failure) when (failure.SqlState == DatabaseException.DuplicateKey && batch.Count > 1)
        {
            // One group's conflict must not fail the writes of the others.
            foreach (var write in batch)
                await Commit([write]).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            batch.ForEach(write => write.Done.SetException(failure));
        }
    }

    private sealed record Write(IReadOnlyList<RowChange> Changes, TaskCompletionSource Done, CancellationToken Cancellation);
}
