using System.Collections.Concurrent;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Clients;

/// <summary>
/// Applies Kafka's compression.type before an append, because no handler may compress. The state machine corrects a missing or
/// outdated entry by refusing one command. Thread-safe.
/// </summary>
internal sealed class TopicCodecs
{
    private readonly ConcurrentDictionary<string, BatchCodec> _codecs = new(StringComparer.Ordinal);

    public void Learn(Produced reply)
    {
        // Only deleted topics can exceed the limit.
        if (reply.Codecs.Count > 0 && _codecs.Count > Limits.Partitions)
            _codecs.Clear();
        foreach (var (topic, codec) in reply.Codecs)
        {
            if (codec < 0)
                _codecs.TryRemove(topic, out _);
            else
                _codecs[topic] = (BatchCodec)codec;
        }
    }

    public PartitionBatch Apply(PartitionBatch batch)
    {
        if (!_codecs.TryGetValue(batch.Topic, out var codec) || new RecordBatch(batch.Data.Span).Codec == codec)
            return batch;
        var recoded = new RecordBatch(batch.Data.Span).Recode(codec);
        return new PartitionBatch(batch) { Data = UnsafeByteOperations.UnsafeWrap(recoded), IsRecoded = true };
    }
}
