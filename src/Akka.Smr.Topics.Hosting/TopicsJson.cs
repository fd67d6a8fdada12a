using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Topics.Hosting;

/// <summary>The JSON of the routes of topics.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, Converters = [typeof(TextConverter), typeof(NumberConverter)])]
[JsonSerializable(typeof(TopicsView))]
[JsonSerializable(typeof(NewTopic))]
[JsonSerializable(typeof(NamedTopic))]
[JsonSerializable(typeof(NamedConsumers))]
[JsonSerializable(typeof(NamedTransaction))]
[JsonSerializable(typeof(SeekRequest))]
[JsonSerializable(typeof(NewRecords))]
[JsonSerializable(typeof(StoredRecords))]
[JsonSerializable(typeof(RecordLine))]
internal sealed partial class TopicsJson : JsonSerializerContext;

internal sealed record TopicsView(
    string? Leader, IReadOnlyList<string> Replicas, IReadOnlyList<string> InSyncReplicas, IEnumerable<TopicView> Topics,
    IReadOnlyList<ConsumerGroupStatus> ConsumerGroups, IReadOnlyList<string> Losses, IEnumerable<TransactionView> OpenTransactions)
{
    public static TopicsView Of(TopicsStatus status) => new(
        status.Leader, status.Replicas, status.InSyncReplicas, status.Topics.Select(TopicView.Of), status.ConsumerGroups, status.Losses,
        status.OpenTransactions.Select(static one => new TransactionView(
            one.TransactionalId, (long)one.Age.TotalMilliseconds, (long)one.Timeout.TotalMilliseconds, one.Partitions)));
}

internal sealed record TransactionView(string TransactionalId, long AgeMs, long TimeoutMs, int Partitions);

internal sealed record NamedTransaction(string TransactionalId);

/// <summary>A topic. A retention of -1 is unlimited.</summary>
internal sealed record TopicView(
    string Name, bool Compact, long RetentionMs, long RetentionBytes, IReadOnlyList<TopicPartitionStatus> Partitions)
{
    public static TopicView Of(TopicStatus topic)
    {
        var config = topic.Options.ToConfig();
        return new(topic.Name, config.Compact, config.RetentionMs, config.RetentionBytes, topic.Partitions);
    }
}

internal sealed record NewTopic(string Topic, long? RetentionMs, long? RetentionBytes, bool Compact, int Partitions = 1)
{
    public TopicOptions ToOptions() => new()
    {
        Compact = Compact,
        Retention = RetentionMs is { } time ? TimeSpan.FromMilliseconds(time) : null,
        RetentionBytes = RetentionBytes,
    };
}

internal sealed record NamedTopic(string Topic);

internal sealed record NamedConsumers(string ConsumerGroup);

internal sealed record SeekRequest(string Topic, string ConsumerGroup, string? To);

internal sealed record NewRecords(string Topic, List<NewRecord?>? Records);

/// <summary>A record of text. A tombstone needs an explicit null, so that a misspelled field cannot delete a key.</summary>
internal sealed record NewRecord(string? Key, [property: JsonRequired] string? Value)
{
    public TopicRecord ToRecord(string topic) => new(topic, Key, Value is null ? null : Encoding.UTF8.GetBytes(Value));
}

internal sealed record StoredRecords(TopicOffset[] Offsets);

internal sealed record RecordLine(int Partition, long Offset, DateTimeOffset At, Data? Key, Data? Value, IEnumerable<HeaderView> Headers)
{
    public static RecordLine Of(ConsumedRecord record) => new(
        record.Partition, record.Offset, record.Timestamp, Data.Of(record.Key), Data.Of(record.Value),
        record.Headers.Select(static header => new HeaderView(header.Name, Data.Of(header.Value))));
}

internal sealed record HeaderView(string Name, Data? Value);

/// <summary>Bytes as text if they are UTF-8, and otherwise as Base64.</summary>
internal sealed record Data(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Text,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] byte[]? Base64)
{
    public static Data? Of(byte[]? bytes) =>
        bytes is null ? null : Utf8.IsValid(bytes) ? new(Encoding.UTF8.GetString(bytes), null) : new(null, bytes);
}
