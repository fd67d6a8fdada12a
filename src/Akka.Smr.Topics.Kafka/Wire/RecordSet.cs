namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>A field of bytes that is written from several record batches, without joining them first. It is read as one part.</summary>
internal sealed record RecordSet(IReadOnlyList<ReadOnlyMemory<byte>> Parts);
