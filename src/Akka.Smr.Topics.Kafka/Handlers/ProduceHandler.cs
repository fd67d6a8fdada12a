using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Validates the batches of a connection's waiting produce requests, and appends them together.</summary>
internal sealed class ProduceHandler(ListenerContext listener, ConnectionOrigin origin, CancellationToken disconnected)
{
    // A result is null while its batch is in _batches.
    private readonly List<(RequestHeader Header, ProduceRequest Request, OffsetResult?[] Results)> _waiting = [];
    private readonly List<PartitionBatch> _batches = [];
    private int _results;

    /// <summary>The reason why the connection must not serve further requests; null for none.</summary>
    public string? Failure { get; private set; }

    /// <summary>Takes a request, which <see cref="Flush"/> answers at the latest.</summary>
    public async Task Add(RequestHeader header, ProduceRequest request, WireWriter to)
    {
        if (Failure is not null)
            return;
        var batches = request.Topics.Flatten(static (topic, one) => (topic, one.Partition, one.Records));
        var results = new OffsetResult?[batches.Count];
        foreach (var (i, (topic, partition, data)) in batches.Index())
        {
            // A small request can hold thousands of batches that each decompress to the limit. It must not keep a thread from other
            // clients, or continue without a client that waits for it.
            if (_results++ > 0 && RecordBatch.ClaimsCodec(data.Span))
            {
                await Task.Yield();
                if (request.Acks != 0)
                    disconnected.ThrowIfCancellationRequested();
            }

            results[i] = Admit(request, topic, partition, data);
        }

        _waiting.Add((header, request, results));
        if (_results >= WireReader.MaxElements)
            await Flush(to).ConfigureAwait(false);
    }

    public async Task Flush(WireWriter to)
    {
        if (_waiting.Count == 0)
            return;
        var appended = new Queue<OffsetResult>(await listener.Topics.Records.Produce(_batches).ConfigureAwait(false));

        // The client will send such a batch again. Its later requests, which are already on their way, must not overtake it.
        if (appended.FirstOrDefault(static one => one.Error is ErrorCode.NotLeaderOrFollower or ErrorCode.RequestTimedOut) is { } failed)
            Failure = $"Cannot append its records. {failed.Detail}";
        foreach (var (header, request, refusals) in _waiting)
        {
            var results = Array.ConvertAll(refusals, refusal => refusal ?? appended.Dequeue());
            if (request.Acks != 0)
                to.Respond(header, new ProduceResponse(request.Topics.Answer((one, i) => ResultOf(one.Partition, results[i]))));
            else if (Array.Find(results, static result => result.Error != ErrorCode.None) is { } unreported)
                Failure ??= $"A batch with acks = 0 was refused with error {unreported.Error}. {unreported.Detail}";
        }

        _waiting.Clear();
        _batches.Clear();
        _results = 0;
    }

    private static OffsetResult Refuse(KafkaError error, string why = "") => new() { Error = (ErrorCode)error, Offset = -1, Detail = why };

    private ProduceResult ResultOf(int partition, OffsetResult result) => new(
        partition, origin.Translate(result.Error, KafkaError.NotLeaderOrFollower), result.Offset,
        result.HasAppendTime ? result.AppendTime : -1, result.Start, [], Responses.Message(result.Detail));

    /// <summary>Queues a valid batch and returns null, or returns its refusal.</summary>
    private OffsetResult? Admit(ProduceRequest request, string topic, int partition, Memory<byte> data)
    {
        if (request.Acks is < -1 or > 1)
            return Refuse(KafkaError.InvalidRequiredAcks);
        if (data.Length > listener.Settings.MaxMessageBytes)
            return Refuse(KafkaError.MessageTooLarge);
        try
        {
            var isTransactional = RecordBatch.Validate(data.Span, out var hasNullKey).IsTransactional;
            if (isTransactional && request.TransactionalId.Length is 0 or > Limits.TransactionalIdBytes)
                return Refuse(KafkaError.TransactionalIdAuthorizationFailed);
            var bytes = UnsafeByteOperations.UnsafeWrap(data);
            _batches.Add(new() { Topic = topic, Partition = partition, Data = bytes, HasNullKey = hasNullKey, SentBytes = data.Length });
            if (isTransactional)
                (_batches[^1].TransactionalId, _batches[^1].Origin) = (request.TransactionalId, origin.Value);
            return null;
        }
        catch (InvalidBatchException invalid)
        {
            // Before version 8, the response has no place for the text.
            listener.Warn($"Refused a batch for the topic {topic}. {invalid.Message}");
            return Refuse((KafkaError)invalid.Fault, invalid.Message);
        }
    }
}
