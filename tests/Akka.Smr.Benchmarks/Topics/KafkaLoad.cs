using System.Diagnostics;
using Confluent.Kafka;

namespace Akka.Smr.Benchmarks.Topics;

/// <summary>Writes and reads one topic with Confluent.Kafka. Each client has a partition, and all share an idempotent producer.</summary>
internal sealed class KafkaLoad(string server, string topic, int clients, int batch) : IDisposable
{
    private readonly IProducer<Null, byte[]> _producer = new ProducerBuilder<Null, byte[]>(new ProducerConfig
    {
        BootstrapServers = server,
        EnableIdempotence = true,
        EnableMetricsPush = false,
        BatchNumMessages = batch,
        DeliveryReportFields = "none",
        SocketNagleDisable = true,
    }).Build();

    private long _written;

    public Task<double> Write(TimeSpan time) => Rates.OfBatches(clients, batch, time, client =>
    {
        var (partition, open) = (new TopicPartition(topic, client), batch);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Action<DeliveryReport<Null, byte[]>> delivered = report =>
        {
            if (report.Error.IsError)
                done.TrySetException(new KafkaException(report.Error));
            else if (--open == 0)
                done.TrySetResult();
        };
        for (var i = 0; i < batch; i++)
            _producer.Produce(partition, new Message<Null, byte[]> { Value = Rates.NextValue() }, delivered);
        Interlocked.Add(ref _written, batch);
        return done.Task;
    });

    /// <summary>Reads the topic from its start, until its end or for the given time.</summary>
    public double Read(TimeSpan time)
    {
        // By default, the client pauses for a second whenever its buffer is full.
        using var consumer = new ConsumerBuilder<Ignore, byte[]>(new ConsumerConfig
        {
            BootstrapServers = server,
            GroupId = topic,
            EnableAutoCommit = false,
            EnableMetricsPush = false,
            FetchQueueBackoffMs = 10,
            ConsumeResultFields = "none",
        }).Build();
        consumer.Assign(Enumerable.Range(0, clients).Select(partition => new TopicPartitionOffset(topic, partition, 0)));
        var (clock, read) = (new Stopwatch(), 0L);
        for (; read < _written && clock.Elapsed < time; read++)
        {
            _ = consumer.Consume(30_000) ?? throw new TimeoutException($"Only {read} of {_written} records have arrived.");
            clock.Start();
        }

        return read / clock.Elapsed.TotalSeconds;
    }

    public void Dispose() => _producer.Dispose();
}
