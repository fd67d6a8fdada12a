using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Smr.Events;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates.Events;

/// <summary>Lets one task pull batches from a stream. The stream collects the next batch while the task works on the last one.</summary>
/// <typeparam name="T">The type of the events.</typeparam>
internal sealed class BatchReader<T>
{
    private readonly ActorSystem _system;
    private readonly CancellationToken _cancellation;
    private volatile TaskCompletionSource<Offer?> _offered;
    private volatile Exception? _failure;
    private Offer? _taken;

    /// <summary>Runs the stream until the token is cancelled. A batch has one event, or as many as its weight permits.</summary>
    public BatchReader(
        ActorSystem system, Source<T, NotUsed> events, long maxWeight, Func<T, long> weightOf, CancellationToken cancellation)
    {
        _system = system;
        _cancellation = cancellation;
        _offered = new(Continuations.In(system));
        events
            .BatchWeighted(maxWeight, weightOf, static first => new List<T> { first }, Add)
            .SelectAsync(1, OnBatch)
            .Via(cancellation.AsFlow<bool>(cancelGracefully: true))
            .RunWith(Sink.OnComplete<bool>(() => OnFailure(new OperationCanceledException()), OnFailure), system.Materializer());
    }

    /// <summary>Passes each batch to a store, until that refuses one. Throws the exception of the stream or of the store.</summary>
    /// <param name="store">Stores a batch. Returns false to refuse it.</param>
    /// <param name="backlog">The stream's backlog, which includes a batch until it is stored.</param>
    /// <param name="publishedAt">Returns the UTC ticks at which an event has entered its feed.</param>
    public async Task CopyTo(Func<List<T>, Task<bool>> store, ReaderBacklog backlog, Func<T, long> publishedAt)
    {
        for (var isStored = true; isStored;)
        {
            if (await Next(patience: null).ConfigureAwait(false) is not { } batch)
                continue;
            backlog.SetUnstored(publishedAt(batch[0]));
            isStored = await store(batch).WaitAsync(_cancellation).ConfigureAwait(false);
            backlog.SetUnstored(ReaderBacklog.None);
        }
    }

    /// <summary>Returns the next batch; null if none comes in time. Throws the stream's exception.</summary>
    /// <param name="patience">The longest wait; null for no limit.</param>
    public async Task<List<T>?> Next(TimeSpan? patience)
    {
        if (_taken is { } last)
        {
            _taken = null;
            _offered = new(Continuations.In(_system));
            last.Done.SetResult(true);
        }

        if (_failure is null && !_offered.Task.IsCompleted)
        {
            using var timeout = patience is { } time ? new TaskClock(_system).Timeout(time, _cancellation) : null;
            await ((Task)_offered.Task).WaitAsync(timeout?.Token ?? _cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _cancellation.ThrowIfCancellationRequested();
        if (_failure is { } failure)
            ExceptionDispatchInfo.Throw(failure);
        _taken = _offered.Task.IsCompleted ? await _offered.Task.ConfigureAwait(false) : null;
        return _taken?.Batch;
    }

    private static List<T> Add(List<T> batch, T next)
    {
        batch.Add(next);
        return batch;
    }

    private Task<bool> OnBatch(List<T> batch)
    {
        var offer = new Offer(batch, new TaskCompletionSource<bool>());
        _offered.TrySetResult(offer);
        return offer.Done.Task;
    }

    private void OnFailure(Exception failure)
    {
        _failure = (failure as AggregateException)?.InnerException ?? failure;
        _offered.TrySetResult(null);
    }

    private sealed record Offer(List<T> Batch, TaskCompletionSource<bool> Done);
}
