using Confluent.Kafka;

namespace Akka.Smr.Topics.Kafka.Tests.Support;

/// <summary>Creates Confluent.Kafka's clients. A setting is one of librdkafka's, as in "acks=0".</summary>
internal static class KafkaClients
{
    public static readonly TimeSpan TimeLimit = Polling.DefaultTimeout;

    public static IProducer<string?, string?> Producer(string servers, params string[] settings) =>
        new ProducerBuilder<string?, string?>(Config(servers, ["enable.idempotence=true", "message.timeout.ms=60000", .. settings]))
            .Build();

    public static IAdminClient Admin(string servers) => new AdminClientBuilder(Config(servers, [])).Build();

    public static ConsumerBuilder<string?, string?> Consumer(string servers, string group, params string[] settings) => new(Config(
        servers, [$"group.id={group}", "auto.offset.reset=earliest", "check.crcs=true", "enable.auto.commit=false",
            "fetch.wait.max.ms=50", "heartbeat.interval.ms=200", .. settings]));

    public static Dictionary<string, string> Config(string servers, string[] settings) => settings
        .Concat([$"bootstrap.servers={servers}", "enable.metrics.push=false", "log_level=0", "reconnect.backoff.max.ms=500"])
        .Select(static setting => setting.Split('=', 2)).GroupBy(static pair => pair[0])
        .ToDictionary(static same => same.Key, static same => same.Last()[1]);

    /// <summary>Reads the first partition until the client reports its end.</summary>
    public static List<ConsumeResult<string?, string?>> ReadToEnd(string servers, string topic, long from = 0, params string[] settings)
    {
        using var consumer = Consumer(servers, "reader", ["enable.partition.eof=true", "auto.offset.reset=error", .. settings]).Build();
        consumer.Assign(new TopicPartitionOffset(topic, 0, from));
        var records = new List<ConsumeResult<string?, string?>>();
        while (consumer.Next() is { IsPartitionEOF: false } record)
            records.Add(record);
        return records;
    }

    public static ConsumeResult<string?, string?> Next(this IConsumer<string?, string?> consumer) =>
        consumer.Consume(TimeLimit) ?? throw new TimeoutException("No record has arrived.");

    public static Task<DeliveryResult<string?, string?>> Send(
        this IProducer<string?, string?> to, string topic, string? key, string? value) =>
        to.ProduceAsync(topic, new Message<string?, string?> { Key = key, Value = value });
}
