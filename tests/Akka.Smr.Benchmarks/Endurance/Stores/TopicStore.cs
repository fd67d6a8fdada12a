using System.Text.Json;
using Akka.Actor;
using Akka.Smr.Topics;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Benchmarks.Endurance.Stores;

/// <summary>
/// Lists in topics with a limited size. A processed list is sent to a common input, from which a consumer group of all nodes copies each
/// record to the list's topic and to a compacted one.
/// </summary>
internal sealed class TopicStore(ActorSystem system) : IListStore
{
    private const string Input = "input", Latest = "latest";

    private static readonly TopicOptions Limited = new() { RetentionBytes = 256 << 10 };

    private readonly TopicsClient _topics = ReplicatedTopics.Get(system).Client();
    private readonly Lock _gate = new();
    private Task<Task>? _start;

    public async Task<Tail> Append(Call call)
    {
        if (await Started(call.Lists) is { IsCompleted: true } processing)
            throw new InvalidOperationException($"Processing has stopped: {processing.Exception}");
        var (list, value) = (call.ListName(), JsonSerializer.SerializeToUtf8Bytes(AppendValue.Of(call)));
        await _topics.Send(call.Store == StoreKind.Topic
            ? new TopicRecord(list, list, value)
            : new TopicRecord(Input, list, value) { Partition = call.Writer });

        // If the record is lost, this read never ends, which the node reports.
        var records = _topics.Read(list, new TopicPosition(0, new Dictionary<int, long> { [0] = call.Known }));
        return await TailOf(records.TakeWhile(record => ValueOf(record) != call.Value, inclusive: true));
    }

    public async Task<Tail> Read(Call call)
    {
        _ = await Started(call.Lists);
        try
        {
            return await TailOf(_topics.ReadCurrent(call.ListName()));
        }
        catch (TopicException overtaken) when (overtaken.Error == TopicError.OffsetOutOfRange)
        {
            throw new SmrRejectedException(SmrRejection.Unavailable, overtaken.Message);
        }
    }

    private static int ValueOf(ConsumedRecord record) => JsonSerializer.Deserialize<AppendValue>(record.Value)!.Value;

    private Task<Task> Started(int lists)
    {
        lock (_gate)
            return _start = _start is null or { IsFaulted: true } ? Start(lists) : _start;
    }

    /// <summary>Creates the missing topics, and returns the task of this node's processing.</summary>
    private async Task<Task> Start(int lists)
    {
        await _topics.Create(Input, lists, Limited);
        await _topics.Create(Latest, options: new TopicOptions { Compact = true, CompactionLag = TimeSpan.FromSeconds(30) });
        for (var writer = 0; writer < lists; writer++)
        {
            foreach (var store in new[] { StoreKind.Topic, StoreKind.ProcessedTopic })
                await _topics.Create(new Call(CallKind.Read, store, writer).ListName(), options: Limited);
        }

        return _topics.Process(Input, "copier", static record =>
            [new TopicRecord(record.KeyText!, record.Key, record.Value), new TopicRecord(Latest, record.Key, record.Value)]);
    }

    private async Task<Tail> TailOf(Source<ConsumedRecord, NotUsed> source)
    {
        var records = await source.RunWith(Sink.Seq<ConsumedRecord>(), system.Materializer());
        return records.Count == 0 ? Tail.Empty : new Tail(records[0].Offset, [.. records.Select(ValueOf)]);
    }
}
