using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Settings;
using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Serves the requests of transactions. The state machine is the coordinator, so any node serves any producer.</summary>
internal sealed class TransactionHandler(ListenerContext listener, ConnectionOrigin origin)
{
    // A producer then finds its coordinator again, and repeats the request. It never concludes that its transaction was aborted.
    private const KafkaError Retry = KafkaError.NotCoordinator;

    // Kafka looks for overdue transactions only every ten seconds, so clients get away with timeouts that are too short.
    private const int MinTimeoutMs = 5000;

    private readonly long _connection = Random.Shared.NextInt64();

    // The transactional id whose offsets should follow; null for none.
    private string? _announced;

    /// <summary>The reason why the connection must not serve further requests; null for none.</summary>
    public string? Failure { get; private set; }

    /// <summary>True if the producer has announced offsets, which it may send on another connection.</summary>
    public bool ExpectsOffsets => _announced is not null;

    /// <summary>
    /// Throws if the announced offsets have not arrived. From 2.10 on, librdkafka can wait without a timeout for a group's coordinator that
    /// the metadata no longer lists (confluentinc/librdkafka 5511). It looks for the new one when any of its connections closes.
    /// </summary>
    public async Task RequireOffsets()
    {
        var page = await listener.Topics.Query<TransactionPage>(new ListTransactions { Only = _announced }).ConfigureAwait(false);
        _announced = null;
        if (page.Transactions is [{ AwaitsOffsets: true }])
            throw new InvalidDataException("It has not sent the offsets of its transaction. The disconnect makes it find its coordinator.");
    }

    public async Task<InitProducerIdResponse> InitProducerId(InitProducerIdRequest request, RequestHeader header)
    {
        if (request.TransactionalId is not { Length: > 0 } id)
        {
            var idempotent = await listener.Topics.Execute<ProducerId>(new InitProducer()).ConfigureAwait(false);
            return new(ThrottleMs: 0, KafkaError.None, idempotent.Id, Epoch: 0);
        }

        // kafka-go sends zero for a producer that has no id yet. No producer is ever given that id.
        if (request.ProducerId == 0)
            request = request with { ProducerId = -1, Epoch = -1 };
        if (listener.Settings.MaxTransactionTimeout.TotalMilliseconds is var limit && request.TimeoutMs > limit)
        {
            listener.Warn(
                $"Refused a Kafka producer whose transaction.timeout.ms is {request.TimeoutMs}, because the limit is {limit}. Lower it, "
                + $"or raise {KafkaSettings.Path}.max-transaction-timeout.");
            return new(ThrottleMs: 0, (KafkaError)ErrorCode.InvalidTransactionTimeout, -1, -1);
        }

        var timeout = request.TimeoutMs > 0 ? Math.Max(request.TimeoutMs, MinTimeoutMs) : 0;
        var command = new InitTransactions { Producer = ProducerOf(id, request.ProducerId, request.Epoch), TimeoutMs = timeout };
        var initializing = listener.Topics.Records.Execute<TransactionsInitialized>(command);
        var reply = await OrClose(initializing, static error => new() { Error = error }).ConfigureAwait(false);
        return new(ThrottleMs: 0, For(header, reply.Error), reply.Producer?.Id ?? -1, (short)(reply.Producer?.Epoch ?? -1));
    }

    public async Task<AddPartitionsToTxnResponse> AddPartitions(AddPartitionsToTxnRequest request, RequestHeader header)
    {
        var command = new AddToTransaction
        {
            Producer = ProducerOf(request.TransactionalId, request.ProducerId, request.Epoch),
            Topics = { request.Topics.Select(static one => new TopicPartitions { Topic = one.Topic, Partitions = { one.Partitions } }) },
        };
        var errors = await Add(command, request.Topics.Sum(static one => one.Partitions.Length)).ConfigureAwait(false);
        return new(ThrottleMs: 0, request.Topics.Answer((partition, i) => new PartitionError(partition, For(header, errors[i]))));
    }

    public async Task<AddOffsetsToTxnResponse> AddOffsets(AddOffsetsToTxnRequest request, RequestHeader header)
    {
        var producer = ProducerOf(request.TransactionalId, request.ProducerId, request.Epoch);
        var errors = await Add(new AddToTransaction { Producer = producer, Groups = { request.Group } }, 1).ConfigureAwait(false);
        _announced = errors[0] == ErrorCode.None ? request.TransactionalId : null;
        return new(ThrottleMs: 0, For(header, errors[0]));
    }

    public async Task<TxnOffsetCommitResponse> CommitOffsets(TxnOffsetCommitRequest request, RequestHeader header)
    {
        var command = new CommitOffsets
        {
            Group = request.Group,
            Generation = request.Generation,
            Member = request.Member,
            Instance = request.Instance,
        };
        command.Offsets.Add(request.Topics.Flatten(static (topic, one) =>
            new GroupOffset { Topic = topic, Partition = one.Partition, Offset = one.Offset, Metadata = one.Metadata }));
        var staging = listener.Topics.Consumers.Commit(
            command, ProducerOf(request.TransactionalId, request.ProducerId, request.Epoch), CancellationToken.None);
        var errors = await OrClose(staging, error => [.. Enumerable.Repeat(error, command.Offsets.Count)]).ConfigureAwait(false);
        return new(ThrottleMs: 0, request.Topics.Answer((one, i) => new PartitionError(one.Partition, For(header, errors[i]))));
    }

    public async Task<EndTxnResponse> End(EndTxnRequest request, RequestHeader header)
    {
        var command = new EndTransaction
        {
            Producer = ProducerOf(request.TransactionalId, request.ProducerId, request.Epoch),
            Commits = request.Commits,
            Connection = _connection,
        };
        _announced = null;
        var reply = await OrClose(listener.Topics.Records.End(command), static error => new() { Error = error }).ConfigureAwait(false);
        return new(ThrottleMs: 0, For(header, reply.Error));
    }

    private TransactionalProducer ProducerOf(string id, long producer, short epoch) =>
        new() { TransactionalId = id, Id = producer, Epoch = epoch, Listener = listener.Id, ConnectedAfter = origin.Value.ConnectedAfter };

    /// <summary>Replaces the errors that a request's version lacks, and closes a stale connection.</summary>
    private KafkaError For(RequestHeader header, ErrorCode error) =>
        error == ErrorCode.ProducerFenced && header.Version < (header.Key == ApiKey.InitProducerId ? 4 : 2)
            ? (KafkaError)ErrorCode.InvalidProducerEpoch
            : origin.Translate(error, Retry);

    private async Task<IReadOnlyList<ErrorCode>> Add(AddToTransaction command, int count)
    {
        command.Connection = _connection;
        var adding = listener.Topics.Records.Execute<Committed>(command);
        return (await OrClose(adding, error => new() { Errors = { Enumerable.Repeat(error, count) } }).ConfigureAwait(false)).Errors;
    }

    /// <summary>A failed command may still take effect, so its connection must not open another transaction.</summary>
    private Task<T> OrClose<T>(Task<T> command, Func<ErrorCode, T> reply) => command.Or(Retry, (error, detail) =>
    {
        Failure = $"Cannot run its transaction. {detail}";
        return reply(error);
    });
}
