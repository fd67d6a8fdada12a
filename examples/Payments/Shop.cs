using Confluent.Kafka;

namespace Payments;

/// <summary>An ordinary application of Confluent.Kafka. Its payments are numbered, and the customers take turns.</summary>
internal sealed class Shop : IDisposable
{
    private const int Customers = 50;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly IProducer<int, int> _producer;
    private readonly IConsumer<int, int> _consumer;
    private readonly int[] _nextReceipt = [.. Enumerable.Range(0, Customers)];
    private int _payments;

    public Shop(string servers)
    {
        _producer = new ProducerBuilder<int, int>(
                new ProducerConfig(Common()) { EnableIdempotence = true, CompressionType = CompressionType.Lz4, BatchNumMessages = 20 })
            .Build();
        _consumer = new ConsumerBuilder<int, int>(
                new ConsumerConfig(Common()) { GroupId = "mailer", AutoOffsetReset = AutoOffsetReset.Earliest })
            .SetPartitionsRevokedHandler((_, _) => { Rebalances++; })
            .Build();

        // The client would log every refused connection while the nodes start.
        Dictionary<string, string> Common() =>
            new() { ["bootstrap.servers"] = servers, ["log_level"] = "0", ["reconnect.backoff.max.ms"] = "500" };
    }

    public int Rebalances { get; private set; }

    /// <summary>Waits until the topics exist, and returns the port of their leader.</summary>
    public async Task<int> FindLeaderPort()
    {
        using var admin = new DependentAdminClientBuilder(_producer.Handle).Build();
        using var timeout = new CancellationTokenSource(Timeout);
        for (; ; await Task.Delay(200, timeout.Token))
        {
            try
            {
                if (admin.GetMetadata(Timeout) is { Topics: [_, var topic], Brokers: var brokers })
                    return brokers.Single(broker => broker.BrokerId == topic.Partitions[0].Leader).Port;
            }
            catch (KafkaException starting) when (starting.Error.Code == ErrorCode.Local_Transport)
            {
                // A node without a leader closes the connection.
            }
        }
    }

    public Task Pay(int count)
    {
        var numbers = Enumerable.Range(_payments, count);
        _payments += count;
        return Task.WhenAll(
            numbers.Select(number => _producer.ProduceAsync("payments", new() { Key = number % Customers, Value = number })));
    }

    /// <summary>Throws if a customer's receipt is missing, repeated or out of order.</summary>
    public void ReadReceipts(int count)
    {
        if (_consumer.Subscription is [])
            _consumer.Subscribe("receipts");
        for (var i = 0; i < count; i++)
        {
            var receipt = _consumer.Consume(Timeout)?.Message ?? throw new TimeoutException($"{count - i} receipts are missing.");
            if (receipt.Value != _nextReceipt[receipt.Key])
                throw new InvalidDataException($"Customer {receipt.Key} expects {_nextReceipt[receipt.Key]}, but got {receipt.Value}.");
            _nextReceipt[receipt.Key] += Customers;
        }
    }

    public void Dispose()
    {
        _consumer.Close();
        _consumer.Dispose();
        _producer.Dispose();
    }
}
