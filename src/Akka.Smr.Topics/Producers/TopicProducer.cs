using Akka.Smr.Clients;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Producers;

/// <summary>
/// The idempotent producer of a node. It keeps one command in flight, and the records that arrive meanwhile form the next one. Thread-safe.
/// </summary>
internal sealed class TopicProducer(TopicsGateway gateway, Partitioner partitioner)
{
    /// <summary>The memory of a waiting record beside its content.</summary>
    public const int BytesPerRecord = 200;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private Queue<Waiting> _arrived = new();
    private long _bufferedBytes;
    private bool _isRunning;

    // Only the running loop uses these.
    private readonly Dictionary<(string, int), int> _sequences = [];
    private (long Id, short Epoch) _producer;

    /// <summary>Queues a record, unless the buffer is full.</summary>
    public Task<TopicOffset> Send(RoutedRecord record)
    {
        var (buffered, limit) = (Volatile.Read(ref _bufferedBytes), gateway.Settings.SendBufferBytes);
        return buffered < limit ? SendAll([record])[0] : Task.FromException<TopicOffset>(new SmrRejectedException(
            SmrRejection.Overloaded,
            $"Records of {buffered} bytes wait to be sent, and {TopicsSettings.Path}.send-buffer-bytes is {limit}. Await earlier sends, "
            + "or use the client's sink."));
    }

    /// <summary>Queues records for a caller that bounds its own buffer.</summary>
    public Task<TopicOffset>[] SendAll(ReadOnlySpan<RoutedRecord> records)
    {
        var (results, options) = (new Task<TopicOffset>[records.Length], Continuations.In(gateway.System));
        bool starts;
        lock (_lock)
        {
            for (var i = 0; i < records.Length; i++)
            {
                var result = new TaskCompletionSource<TopicOffset>(options);
                _arrived.Enqueue(new Waiting(records[i], result));
                Interlocked.Add(ref _bufferedBytes, records[i].Bytes + BytesPerRecord);
                results[i] = result.Task;
            }

            (starts, _isRunning) = (!_isRunning, true);
        }

        if (starts)
            _ = Run();
        return results;
    }

    private async Task Run()
    {
        while (TakeArrived(stopsIfEmpty: true) is { Count: > 0 } waiting)
        {
            var sent = new List<Sent>();
            try
            {
                for (; waiting.Count > 0; sent.Clear())
                {
                    if (await SendNext(waiting, sent).ConfigureAwait(false) is { Count: > 0 } misrouted)
                        waiting = new Queue<Waiting>(misrouted.Concat(waiting));
                }
            }
            catch (Exception failure)
            {
                // The waiting records fail too. Otherwise they would follow a gap.
                var unsent = waiting.Concat(TakeArrived(stopsIfEmpty: false)).ToList();
                var rejection = failure as SmrRejectedException ?? new SmrRejectedException(
                    SmrRejection.Unavailable, $"The record was not sent, because an earlier one has failed: {failure.Message}");
                StartEpoch();
                sent.ForEach(one => Release(one.Origin).TrySetException(failure));
                unsent.ForEach(one => Release(one).TrySetException(rejection));
            }
        }
    }

    private Queue<Waiting> TakeArrived(bool stopsIfEmpty)
    {
        lock (_lock)
        {
            (var taken, _arrived) = (_arrived, new Queue<Waiting>());
            _isRunning = taken.Count > 0 || !stopsIfEmpty;
            return taken;
        }
    }

    /// <summary>Sends one command. Returns the records to send again, because their topic has changed or forgotten this node.</summary>
    private async Task<List<Waiting>> SendNext(Queue<Waiting> waiting, List<Sent> sent)
    {
        var (batches, deadline) = (new BatchSet(gateway.MaxBatchBytes), gateway.Clock.Now + gateway.Settings.DeliveryTimeout);
        if (_producer.Id == 0)
            _producer = ((await Deliver(() => gateway.Execute<ProducerId>(new InitProducer()), deadline).ConfigureAwait(false)).Id, 0);
        if (await Deliver(() => Fill(batches, waiting, sent), deadline).ConfigureAwait(false) == 0)
            return [];

        var misrouted = new List<Waiting>();
        var command = new Produce { Batches = { batches.Take(NextSequence) } };
        var results = (await Deliver(() => gateway.Execute<Produced>(command), deadline, IsForgotten).ConfigureAwait(false)).Results;
        if (results.Any(static result => result.Error != ErrorCode.None))
            StartEpoch();
        foreach (var (origin, batch, index) in sent)
        {
            if (results[batch].Error == ErrorCode.None)
            {
                Release(origin).SetResult(new TopicOffset(command.Batches[batch].Partition, results[batch].Offset + index));
                continue;
            }

            partitioner.Forget(origin.Record.Topic);
            if (results[batch].Error is ErrorCode.PartitionsChanged or ErrorCode.UnknownTopicOrPartition or ErrorCode.InvalidRecord
                or ErrorCode.UnknownProducerId)
                misrouted.Add(origin);
            else
                Release(origin).SetException(TopicException.Of(results[batch].Error, $"send to \"{origin.Record.Topic}\""));
        }

        return misrouted;

        static bool IsForgotten(Produced reply) => reply.Results.Any(static result => result.Error == ErrorCode.UnknownProducerId);
    }

    /// <summary>Moves waiting records into the batches, and returns their number. A record that its topic refuses fails alone.</summary>
    private async Task<int> Fill(BatchSet batches, Queue<Waiting> waiting, List<Sent> sent)
    {
        for (; waiting.TryPeek(out var next) && batches.HasRoomFor(next.Record); waiting.Dequeue())
        {
            try
            {
                var (batch, index) = batches.Add(await partitioner.Assign(next.Record, CancellationToken.None).ConfigureAwait(false));
                sent.Add(new Sent(next, batch, index));
            }
            catch (TopicException refused)
            {
                Release(next).SetException(refused);
            }
        }

        return sent.Count;
    }

    /// <summary>Repeats a call until a deadline. Once an attempt's outcome is unknown, a later rejection does not make it known.</summary>
    private async Task<T> Deliver<T>(Func<Task<T>> call, TimeSpan deadline, Predicate<T>? isRejection = null)
    {
        SmrUnknownOutcomeException? unknown = null;
        var retries = new RetryLoop(gateway.System, RetryDelay)
        {
            AlsoAfter = failure => (unknown = failure as SmrUnknownOutcomeException ?? unknown) == failure,
            While = () => gateway.Clock.Now < deadline,
        };
        try
        {
            var reply = await retries.Run(call, CancellationToken.None).ConfigureAwait(false);
            return unknown is not null && isRejection?.Invoke(reply) == true ? throw unknown : reply;
        }
        catch (SmrRejectedException) when (unknown is not null)
        {
            throw unknown;
        }
    }

    private BatchProducer NextSequence((string, int) partition, int count)
    {
        var first = _sequences.GetValueOrDefault(partition);
        _sequences[partition] = unchecked(first + count) & int.MaxValue;
        return new BatchProducer(_producer.Id, _producer.Epoch, first);
    }

    /// <summary>A batch that was given up cannot be appended after one of the new epoch.</summary>
    private void StartEpoch()
    {
        _sequences.Clear();
        _producer = _producer.Epoch == short.MaxValue ? default : (_producer.Id, (short)(_producer.Epoch + 1));
    }

    private TaskCompletionSource<TopicOffset> Release(Waiting waiting)
    {
        Interlocked.Add(ref _bufferedBytes, -(waiting.Record.Bytes + BytesPerRecord));
        return waiting.Result;
    }

    private sealed record Waiting(RoutedRecord Record, TaskCompletionSource<TopicOffset> Result);

    private readonly record struct Sent(Waiting Origin, int Batch, int Index);
}
